// The disk becomes full at any change that a snapshot makes: scenario 61.
#include <gmock/gmock.h>

#include <set>

#include "contract/store/store_under_test.hpp"
#include "volatile_disk.hpp"

namespace clusterkit::sqlite {
namespace {

namespace fs = std::filesystem;
using contract::BatchOf;
using contract::StoreUnderTest;
using contract::TempFolder;
using Change = VolatileDisk::Change;

const StoreUnderTest::Options quick{{"space_retry", "2ms"}};
const std::string ten(2500, 't'), twenty(3500, 'T');

// Everything that is done for a snapshot's file, and all that is written to the database. Not the database's
// syncs, because a log whose sync failed is final, whatever the reason; and not the mark, which is written
// over itself and has its room from the beginning.
bool needsRoom(Change kind, const std::string& path) {
  if (kind == Change::remove) return false;
  if (path.find("/snapshots") != std::string::npos) return true;
  return kind == Change::write && path.find("store.db") != std::string::npos;
}

std::set<std::string> names(const fs::path& folder) {
  std::set<std::string> all;
  for (const auto& f : fs::directory_iterator(folder)) all.insert(f.path().filename().string());
  return all;
}

// A snapshot of 20 while the disk may become full. No status: it waits for room.
struct Attempt {
  std::optional<ck_status> status;
  ck_token waiting = 0;
};

Attempt snapshotAtTwenty(StoreUnderTest& store) {
  const auto handle = store.snapCreate(20, 1);
  for (std::size_t at = 0; at < twenty.size(); at += 1000)
    if (const ck_status s = store.snapWrite(handle.value, at, twenty.substr(at, 1000)); s != CK_OK)
      return {s};
  const ck_token token = store.startSnapCommit(handle.value);
  Attempt attempt{{}, token};
  EXPECT_TRUE(store.host().runUntil([&] {
    if (const auto done = store.host().take(token)) attempt.status = done->status;
    return attempt.status || !store.host().logged().empty();
  }));
  return attempt;
}

class FullAtAnyChange : public testing::TestWithParam<bool> {
 protected:
  // The disk is full from this change on while the snapshot of 20 is written, and free afterwards; then it
  // may be tried again. Gives the newest snapshot of the store that is left.
  std::uint64_t live(const fs::path& data, std::uint64_t change);
  void expectServesTen(StoreUnderTest& store);
  void expectWhole(const fs::path& data, std::uint64_t newest);

  static bool tryAgain() { return GetParam(); }
  bool reached = false;
  std::uint64_t refused = 0, waited = 0;
};

void FullAtAnyChange::expectServesTen(StoreUnderTest& store) {
  EXPECT_EQ(store.snapshotBytes(), ten);
  EXPECT_EQ(store.read(11, 31).entries.size(), 20u);
  EXPECT_EQ(store.host().fatals(), 0u);
}

std::uint64_t FullAtAnyChange::live(const fs::path& data, std::uint64_t change) {
  VolatileDisk disk(data);
  StoreUnderTest store("sqlite", data, quick);
  EXPECT_EQ(store.open().status, CK_OK);
  BatchOf entries;
  for (std::uint64_t i = 1; i <= 30; ++i) entries.entry(i, 1, "entry");
  EXPECT_EQ(store.submit(entries), CK_OK);
  EXPECT_EQ(store.snapshot(10, 1, ten), CK_OK);
  EXPECT_EQ(store.submit(BatchOf().compactTo(10)), CK_OK);
  EXPECT_TRUE(store.allDurable());

  disk.fillAt(change, needsRoom);
  Attempt attempt = snapshotAtTwenty(store);
  reached = disk.full();
  if (reached) {
    expectServesTen(store);
    const ck_status submitted = store.submit(BatchOf().entry(31, 1, "accepted or refused as not done"));
    EXPECT_THAT(submitted, testing::AnyOf(CK_OK, CK_NO_SPACE));
    expectServesTen(store);
    EXPECT_THAT(attempt.status, testing::AnyOf(std::nullopt, std::optional<ck_status>(CK_NO_SPACE)));
    ++(attempt.status ? refused : waited);
    if (attempt.status) {
      EXPECT_THAT(names(data / "store" / "snapshots"),
                  testing::Not(testing::Contains(testing::EndsWith(".tmp"))))
          << "a full disk needs its room at once";
    }
  }
  disk.freeRoom();
  if (!attempt.status) attempt.status = store.host().wait(attempt.waiting).status;
  EXPECT_TRUE(store.allDurable());
  if (attempt.status != CK_OK && tryAgain()) attempt.status = store.snapshot(20, 1, twenty);
  EXPECT_EQ(store.host().fatals(), 0u);
  EXPECT_EQ(store.stop(), CK_OK);
  if (tryAgain() || !reached) {
    EXPECT_EQ(attempt.status, CK_OK);
  }
  return attempt.status == CK_OK ? 20 : 10;
}

void FullAtAnyChange::expectWhole(const fs::path& data, std::uint64_t newest) {
  StoreUnderTest store("sqlite", data);
  const auto opened = store.open();
  ASSERT_EQ(opened.status, CK_OK) << opened.error;
  EXPECT_FALSE(opened.repairing());
  EXPECT_EQ(opened.image.snapshot.index, newest);
  EXPECT_EQ(store.snapshotBytes(), newest == 20 ? twenty : ten);
  EXPECT_EQ(store.read(11, 31).entries.size(), 20u);
  const std::string first = "000000000000000a-0000000000000001.db",
                    second = "0000000000000014-0000000000000001.db";
  EXPECT_EQ(names(data / "store" / "snapshots"),
            newest == 20 ? std::set({first, second}) : std::set({first}));
  const std::set<std::string> expected{"high-water", "lock", "log", "snapshots", "store.db", "store.db-wal"};
  EXPECT_EQ(names(data / "store"), expected);
  EXPECT_EQ(store.stop(), CK_OK);
}

TEST_P(FullAtAnyChange, S061_TheSnapshotBeforeAndTheLogAreKeptAndNothingElse) {
  TempFolder folder(contract::memoryFolder());
  std::uint64_t change = 1;
  for (reached = true; reached; ++change) {
    SCOPED_TRACE("change " + std::to_string(change));
    const fs::path data = folder.path() / "data";
    fs::create_directory(data);
    const std::uint64_t newest = live(data, change);
    expectWhole(data, newest);
    if (HasFailure()) return;
    fs::remove_all(data);
  }
  EXPECT_EQ(refused, 7u) << "a file is made, gets three pages, is synced, renamed, and its folder synced";
  EXPECT_GE(waited, 2u) << "the database's commit";
}
INSTANTIATE_TEST_SUITE_P(, FullAtAnyChange, testing::Bool(),
                         [](const auto& p) { return p.param ? "AndTriedAgain" : "AndGivenUp"; });

// What is there is written over; only a new file of the log needs room.
TEST(FullDisk, S117_ALogThatFindsNoRoomForAnotherFileWaitsForSome) {
  TempFolder folder(contract::memoryFolder());
  VolatileDisk disk(folder.path());
  StoreUnderTest store("sqlite", folder.path(), quick);
  ASSERT_EQ(store.open().status, CK_OK);
  disk.fillAt(1, [](Change kind, const std::string& path) {
    return kind == Change::make && path.find("/segment-") != std::string::npos;
  });
  const std::string bytes(100'000, 'x');
  std::uint64_t next = 1;
  ck_status status = CK_OK;
  ASSERT_TRUE(store.host().runUntil([&] {
    status = store.submit(BatchOf().entry(next, 1, bytes));
    if (status == CK_OK) ++next;
    return status == CK_NO_SPACE;
  }));
  EXPECT_GT(store.durable(), 0u);
  EXPECT_LT(store.durable(), next - 1);
  EXPECT_EQ(store.read(1, next).entries.size(), next - 1) << "it still serves what it took";
  EXPECT_THAT(store.host().logged(), testing::ElementsAre("store_disk_full"));
  disk.freeRoom();
  EXPECT_TRUE(store.allDurable());
  EXPECT_TRUE(store.host().runUntil([&] { return store.writables() == 1; }));
  EXPECT_EQ(store.host().fatals(), 0u);
  EXPECT_EQ(store.stop(), CK_OK);
  StoreUnderTest again("sqlite", folder.path());
  const auto opened = again.open();
  EXPECT_FALSE(opened.repairing());
  EXPECT_EQ(opened.image.last_index, next - 1);
}

}  // namespace
}  // namespace clusterkit::sqlite
