// The data folder over restarts.
#include <gmock/gmock.h>
#include <sys/stat.h>

#include <clusterkit/checksum.hpp>
#include <fstream>

#include "reopened_store.hpp"

namespace clusterkit::sqlite {
namespace {

using contract::BatchOf;
using contract::StoreUnderTest;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Key;

TEST_F(Reopen, FindsEverythingAfterAStop) {
  ASSERT_EQ(start().image.format, 6u);
  appendDurably(1, 50, 4);
  ASSERT_EQ(store->submit(BatchOf().hard(6, 77, 33).meta("name", "value").meta("gone", "x")), CK_OK);
  ASSERT_EQ(store->submit(BatchOf().meta("gone", std::nullopt)), CK_OK);
  ASSERT_EQ(store->snapshot(20, 4, "state at 20", "voters"), CK_OK);
  ASSERT_EQ(store->submit(BatchOf().compactTo(20)), CK_OK);
  ASSERT_EQ(store->stop(), CK_OK);

  const auto opened = start();
  ASSERT_EQ(opened.status, CK_OK) << opened.error;
  EXPECT_FALSE(opened.repairing());
  EXPECT_EQ(opened.image.hard.term, 6u);
  EXPECT_EQ(opened.image.hard.voted_for, 77u);
  EXPECT_EQ(opened.image.hard.commit, 33u);
  EXPECT_EQ(opened.image.first_index, 21u);
  EXPECT_EQ(opened.image.last_index, 50u);
  EXPECT_EQ(opened.image.last_term, 4u);
  EXPECT_EQ(opened.image.high_water_index, 50u);
  EXPECT_EQ(opened.image.snapshot.index, 20u);
  EXPECT_EQ(opened.image.snapshot.term, 4u);
  EXPECT_EQ(opened.image.snapshot.total_size, 11u);
  EXPECT_EQ(opened.snapshotConfig, "voters");
  EXPECT_EQ(store->snapshotBytes(), "state at 20");
  EXPECT_EQ(store->meta("name"), "value");
  EXPECT_EQ(store->meta("gone"), std::nullopt);
  EXPECT_EQ(store->read(21, 51).entries.size(), 30u);
  EXPECT_EQ(store->termAt(21), 4u);
  appendDurably(51, 51, 7);
}

TEST_F(Reopen, FindsWhatWasDurableAfterDestructionWithoutStop) {
  ASSERT_EQ(start().status, CK_OK);
  appendDurably(1, 9, 1);
  store.reset();
  EXPECT_EQ(start().image.last_index, 9u);
}

TEST_F(Reopen, SurvivesManyRestartsWithTruncationsAndCompactions) {
  std::uint64_t last = 0;
  for (std::uint64_t round = 1; round <= 30; ++round) {
    const auto opened = start();
    ASSERT_EQ(opened.status, CK_OK) << opened.error;
    ASSERT_FALSE(opened.repairing()) << round;
    ASSERT_EQ(opened.image.last_index, last);
    appendDurably(last + 1, last + 10, round);
    last += 5;
    ASSERT_EQ(store->submit(BatchOf().truncateFrom(last + 1)), CK_OK);
    if (round % 3 == 0) {
      ASSERT_EQ(store->snapshot(last - 2, *store->termAt(last - 2), "s"), CK_OK);
      ASSERT_EQ(store->submit(BatchOf().compactTo(last - 2)), CK_OK);
    }
    ASSERT_EQ(store->stop(), CK_OK);
  }
}

TEST_F(Reopen, LogDroppedBySnapshotStaysDropped) {
  ASSERT_EQ(start().status, CK_OK);
  appendDurably(1, 9, 1);
  ASSERT_EQ(store->snapshot(100, 5, "state"), CK_OK);
  ASSERT_EQ(store->stop(), CK_OK);
  const auto opened = start();
  EXPECT_FALSE(opened.repairing());
  EXPECT_EQ(opened.image.last_index, 0u);
  EXPECT_EQ(opened.image.last_term, 5u);
  EXPECT_EQ(opened.image.high_water_index, 100u);
  appendDurably(101, 101, 5);
  ASSERT_EQ(store->stop(), CK_OK);
  EXPECT_EQ(start().image.first_index, 101u);
}

TEST_F(Reopen, S063_TheNewestTwoSnapshotsAreKeptAndTheNewestWholeOneIsUsed) {
  ASSERT_EQ(start().status, CK_OK);
  appendDurably(1, 40, 1);
  for (std::uint64_t i = 5; i <= 25; i += 5) ASSERT_EQ(store->snapshot(i, 1, "s" + std::to_string(i)), CK_OK);
  ASSERT_EQ(store->stop(), CK_OK);
  EXPECT_THAT(snapshots(), ElementsAre(Key(20), Key(25)));
  EXPECT_EQ(start().image.snapshot.index, 25u);
  EXPECT_THAT(snapshots(), ElementsAre(Key(20), Key(25)));

  // The one before goes when the new one is installed, on another thread.
  ASSERT_EQ(store->snapshot(30, 1, "s30"), CK_OK);
  EXPECT_TRUE(store->host().runUntil([&] { return !snapshots().contains(20); }));
  EXPECT_THAT(snapshots(), ElementsAre(Key(25), Key(30)));
  const auto wrong = store->snapCreate(35, 1, "config", 3, crc64(std::string("s35")) + 1);
  ASSERT_EQ(store->snapWrite(wrong.value, 0, "s35"), CK_OK);
  EXPECT_EQ(store->snapCommit(wrong.value), CK_CORRUPT);
  EXPECT_EQ(store->snapshotBytes(), "s30");
  ASSERT_EQ(store->stop(), CK_OK);
  EXPECT_THAT(snapshots(), ElementsAre(Key(25), Key(30)));
  EXPECT_EQ(snapshotFiles(), 2u) << "of the one that was wrong something is left";

  std::ofstream(snapshots().at(30)) << "S30";
  const auto opened = start();
  ASSERT_EQ(opened.status, CK_OK) << opened.error;
  EXPECT_EQ(opened.image.snapshot.index, 25u);
  EXPECT_EQ(store->snapshotBytes(), "s25");
  EXPECT_THAT(snapshots(), ElementsAre(Key(25)));
}

TEST_F(Reopen, UnfinishedAndUnknownSnapshotFilesAreRemoved) {
  ASSERT_EQ(start().status, CK_OK);
  store->stop();
  std::ofstream(storeFolder() / "snapshots" / "incoming-9.tmp") << "half";
  std::ofstream(storeFolder() / "snapshots" / "0000000000000009-0000000000000001.snap")
      << "renamed, never committed";
  EXPECT_EQ(start().image.snapshot.index, 0u);
  EXPECT_EQ(snapshotFiles(), 0u);
}

TEST_F(Reopen, KeepsFilesThatTheStoreDidNotName) {
  const auto names = {"mycopy.db",         "old.snap",   "notes.tmp",
                      "incoming-mail.tmp", "2027-01.db", "0000000000000009-0000000000000001.copy.db"};
  ASSERT_EQ(start().status, CK_OK);
  store->stop();
  for (const char* name : names) std::ofstream(storeFolder() / "snapshots" / name) << "mine";
  ASSERT_EQ(start().status, CK_OK);
  for (const char* name : names)
    EXPECT_TRUE(std::filesystem::exists(storeFolder() / "snapshots" / name)) << name;
}

TEST_F(Reopen, S067_PreviousSnapshotServesWhenTheNewestIsDamagedAndTheLogReachesBack) {
  ASSERT_EQ(start().status, CK_OK);
  appendDurably(1, 30, 1);
  ASSERT_EQ(store->snapshot(10, 1, "ten"), CK_OK);
  ASSERT_EQ(store->snapshot(20, 1, "twenty"), CK_OK);
  ASSERT_EQ(store->submit(BatchOf().compactTo(10)), CK_OK);
  ASSERT_EQ(store->stop(), CK_OK);
  std::ofstream(snapshots().at(20)) << "twentY";
  const auto opened = start();
  ASSERT_EQ(opened.status, CK_OK) << opened.error;
  EXPECT_TRUE(opened.repairing());
  EXPECT_EQ(opened.image.snapshot.index, 10u);
  EXPECT_EQ(opened.image.last_index, 30u);
  EXPECT_EQ(store->snapshotBytes(), "ten");
}

TEST_F(Reopen, DamagedSnapshotUnderACompactedLogLeavesNothingButTheHardState) {
  ASSERT_EQ(start().status, CK_OK);
  appendDurably(1, 30, 1);
  ASSERT_EQ(store->submit(BatchOf().hard(9, 3, 25)), CK_OK);
  ASSERT_EQ(store->snapshot(20, 1, "twenty"), CK_OK);
  ASSERT_EQ(store->submit(BatchOf().compactTo(20)), CK_OK);
  ASSERT_EQ(store->stop(), CK_OK);
  for (const auto& f : std::filesystem::directory_iterator(storeFolder() / "snapshots"))
    std::filesystem::resize_file(f.path(), 3);
  const auto opened = start();
  ASSERT_EQ(opened.status, CK_OK) << opened.error;
  EXPECT_TRUE(opened.repairing());
  EXPECT_EQ(opened.image.snapshot.index, 0u);
  EXPECT_EQ(opened.image.last_index, 0u);
  EXPECT_EQ(opened.image.high_water_index, 30u);
  EXPECT_EQ(opened.image.hard.term, 9u);
  EXPECT_EQ(opened.image.hard.voted_for, 3u);
  ASSERT_EQ(store->snapshot(40, 2, "from the leader"), CK_OK);  // made whole
  ASSERT_EQ(store->stop(), CK_OK);
  EXPECT_FALSE(start().repairing());
}

TEST_F(Reopen, SecondOpenerIsRefusedWithTheFoldersName) {
  ASSERT_EQ(start().status, CK_OK);
  StoreUnderTest second("sqlite", folder.path());
  const auto opened = second.open();
  EXPECT_EQ(opened.status, CK_CONFLICT);
  EXPECT_THAT(opened.error, HasSubstr(storeFolder().string()));
  EXPECT_EQ(second.stop(), CK_OK);
  appendDurably(1, 1, 1);  // the first one is not disturbed
  ASSERT_EQ(store->stop(), CK_OK);
  EXPECT_EQ(start().status, CK_OK);
}

TEST_F(Reopen, FilesAreForTheOwnerOnly) {
  const mode_t before = ::umask(0);
  ASSERT_EQ(start().status, CK_OK);
  appendDurably(1, 3, 1);
  ASSERT_EQ(store->snapshot(2, 1, "state"), CK_OK);
  ::umask(before);
  int files = 0;
  for (const auto& f : std::filesystem::recursive_directory_iterator(folder.path())) {
    const auto expected = f.is_directory()
                              ? std::filesystem::perms::owner_all
                              : std::filesystem::perms::owner_read | std::filesystem::perms::owner_write;
    EXPECT_EQ(f.status().permissions(), expected) << f.path();
    ++files;
  }
  EXPECT_GE(files, 7);  // store, snapshots, lock, high-water, store.db, store.db-wal, one snapshot
}

TEST_F(Reopen, NewerFormatIsRefusedWithBothVersions) {
  ASSERT_EQ(start().status, CK_OK);
  store->stop();
  alter("PRAGMA user_version=42");
  const auto opened = start();
  EXPECT_EQ(opened.status, CK_INVALID);
  EXPECT_THAT(opened.error, HasSubstr("42"));
  EXPECT_THAT(opened.error, HasSubstr("reads format 3 to 6"));
}

TEST_F(Reopen, AFormatThatWasNeverReleasedIsRefusedAndSaysWhatToDo) {
  ASSERT_EQ(start().status, CK_OK);
  store->stop();
  alter("PRAGMA user_version=2");
  const auto opened = start();
  EXPECT_EQ(opened.status, CK_INVALID);
  EXPECT_THAT(opened.error, HasSubstr("has format 2"));
  EXPECT_THAT(opened.error, HasSubstr("join as a new member"));
}

TEST_F(Reopen, LongLogsAreCheckpointedAndStayWhole) {
  store = std::make_unique<StoreUnderTest>("sqlite", folder.path(),
                                           StoreUnderTest::Options{{"checkpoint_pages", "100"}});
  ASSERT_EQ(store->open().status, CK_OK);
  for (std::uint64_t i = 0; i < 200; ++i) {
    BatchOf batch;
    for (std::uint64_t k = 1; k <= 10; ++k) batch.entry(i * 10 + k, 1, std::string(1000, 'x'));
    batch.meta("value", std::string(10'000, static_cast<char>(i)));
    ASSERT_EQ(store->submit(batch), CK_OK);
    if (i % 10 == 9) {
      ASSERT_TRUE(store->allDurable());
      EXPECT_LT(std::filesystem::file_size(storeFolder() / "store.db-wal"), 3u << 20)
          << "the WAL is used again";
    }
  }
  ASSERT_EQ(store->stop(), CK_OK);
  EXPECT_EQ(start().image.last_index, 2000u);
}

}  // namespace
}  // namespace clusterkit::sqlite
