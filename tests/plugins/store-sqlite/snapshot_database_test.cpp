// Each snapshot is a SQLite database of its own.
#include <gmock/gmock.h>

#include <random>

#include "reopened_store.hpp"
#include "snapshot_files.hpp"

namespace clusterkit::sqlite {
namespace {

class SnapshotDatabases : public Reopen {
 protected:
  void SetUp() override {
    std::mt19937 random(6);
    for (char& c : large) c = static_cast<char>(random());
    ASSERT_EQ(start().status, CK_OK);
    appendDurably(1, 40, 1);
    ASSERT_EQ(store->snapshot(10, 1, "bare"), CK_OK);
    stopInFormat(5);
    ASSERT_EQ(start().status, CK_OK);
  }
  ck_status saveAtOnce(std::uint64_t index, const std::string& bytes) {
    const auto handle = store->snapCreate(index, 1, "three members").value;
    const ck_status written = store->snapWrite(handle, 0, bytes);
    return written == CK_OK ? store->snapCommit(handle) : written;
  }

  std::string large = std::string(900'000, '\0');
};

// While it exists, SQLite's calls of pread or pwrite fail with `Reason`.
template <int Reason>
class FailingSystemCall {
 public:
  explicit FailingSystemCall(const std::string& name) {
    for (const std::string& variant : {name, name + "64"})
      vfs_->xSetSystemCall(vfs_, variant.c_str(), reinterpret_cast<sqlite3_syscall_ptr>(&fail));
  }
  ~FailingSystemCall() { vfs_->xSetSystemCall(vfs_, nullptr, nullptr); }

 private:
  static ssize_t fail(int, void*, std::size_t, off_t) {
    errno = Reason;
    return -1;
  }
  sqlite3_vfs* vfs_ = sqlite3_vfs_find("unix");
};

TEST_F(SnapshotDatabases, CanBeCheckedWithSqliteWhileTheStoreRuns) {
  ASSERT_EQ(saveAtOnce(20, large), CK_OK);
  Database db(snapshots().at(20));
  db.run("BEGIN EXCLUSIVE");
  EXPECT_EQ(db.text("PRAGMA integrity_check"), "ok");
  EXPECT_EQ(db.text("SELECT printf('%d %d %s %d', last_index, term, members, size) FROM snapshot"),
            "20 1 three members 900000");
  EXPECT_EQ(static_cast<std::uint64_t>(db.number("SELECT checksum FROM snapshot")),
            store->snapOpen().meta.checksum);
  EXPECT_TRUE(db.text("SELECT bytes FROM chunk WHERE start=262144") == large.substr(262144, 262144));
  using std::filesystem::perms;
  EXPECT_EQ(std::filesystem::status(db.path()).permissions(), perms::owner_read | perms::owner_write);
}

TEST_F(SnapshotDatabases, AreHardlyLargerThanTheirBytesWithWritesOfAnySize) {
  const std::string bytes = large + large + large + large;
  std::uint64_t index = 20;
  for (const std::size_t piece : {22'000u, 33'000u, 40'500u, 300'000u}) {
    const auto handle = store->snapCreate(++index, 1).value;
    for (std::size_t at = 0; at < bytes.size(); at += piece)
      ASSERT_EQ(store->snapWrite(handle, at, bytes.substr(at, piece)), CK_OK);
    ASSERT_EQ(store->snapCommit(handle), CK_OK);
    EXPECT_LT(std::filesystem::file_size(snapshots().at(index)), bytes.size() * 115 / 100) << piece;
    EXPECT_TRUE(store->snapshotBytes() == bytes) << piece;
  }
}

TEST_F(SnapshotDatabases, ReplaceBareSnapshotsAndAreReadAtAnyOffsetAfterTheirRemoval) {
  EXPECT_EQ(store->snapshotBytes(), "bare");
  ASSERT_EQ(saveAtOnce(20, large), CK_OK);
  const auto handle = store->snapOpen().value;
  for (const std::uint64_t index : {30u, 40u}) ASSERT_EQ(saveAtOnce(index, ""), CK_OK);
  for (const std::size_t offset : {899'999u, 0u, 262'143u, 262'144u, 900'000u})
    for (const std::size_t max : {1u, 2u, 600'000u})
      EXPECT_TRUE(store->snapRead(handle, offset, max).bytes == large.substr(offset, max)) << offset;
  EXPECT_EQ(store->snapshotBytes(), "");
  EXPECT_EQ(snapshotFiles(), 2u);
}

TEST_F(SnapshotDatabases, AreSetAsideForTheBareSnapshotBeforeWhenAChunkIsMissing) {
  ASSERT_EQ(saveAtOnce(20, large), CK_OK);
  ASSERT_EQ(store->stop(), CK_OK);
  const std::string file = snapshots().at(20);
  Database(file).run("DELETE FROM chunk WHERE start=262144");
  EXPECT_TRUE(start().repairing());
  EXPECT_EQ(store->snapshotBytes(), "bare");
  EXPECT_TRUE(std::filesystem::exists(file + ".damaged"));
}

TEST_F(SnapshotDatabases, LeaveNothingBehindWhenTheQuotaIsUsedUp) {
  // A large snapshot fails when the cache spills, and a small one at its commit.
  for (const std::string& bytes : {large, std::string("small")}) {
    const FailingSystemCall<EDQUOT> full("pwrite");
    EXPECT_EQ(saveAtOnce(20, bytes), CK_NO_SPACE);
    EXPECT_EQ(snapshotFiles(), 1u);
  }
  EXPECT_EQ(saveAtOnce(20, large), CK_OK);
}

TEST_F(SnapshotDatabases, DoNotCountAsDamagedWhenAReadFails) {
  ASSERT_EQ(saveAtOnce(20, large), CK_OK);
  const auto handle = store->snapOpen().value;
  const FailingSystemCall<EIO> failing("pread");
  EXPECT_EQ(store->snapRead(handle, 0, large.size()).status, CK_IO);
  EXPECT_EQ(store->snapOpen().status, CK_IO);
}

TEST_F(SnapshotDatabases, AreCorruptOrUnchangedAfterAnyFlippedBitOrTruncation) {
  const SnapshotFolder files(folder.path() / "not a URI?#%41");
  files.create();
  const std::string bytes = large.substr(0, 70'000);
  IncomingSnapshot incoming(files, 1, {sizeof(ck_snap_meta), 0, 20, 1, {}, 0, 0});
  incoming.write(bytes);
  const SnapshotRow row = incoming.finish();
  const auto isRefused = [&] {
    try {
      EXPECT_TRUE(files.openVerified(row).read(0, large.size()) == bytes);
      return false;
    } catch (const Error& error) {
      EXPECT_EQ(error.status(), CK_CORRUPT) << error.what();
      return true;
    }
  };
  File file(files.fileOf(row), File::Mode::readWrite);
  const std::string intact = file.read(0, file.size());
  std::size_t refused = 0;
  for (std::size_t at = 0; at < intact.size() && !HasFailure(); ++at) {
    // The structure is at both ends of a page.
    if ((at + 300) % 65536 > 420 && at % 251 != 0) continue;
    SCOPED_TRACE(at);
    file.write(at, std::string(1, static_cast<char>(intact[at] ^ (1 << at % 8))));
    if (isRefused()) ++refused;
    file.write(at, intact.substr(at, 1));
  }
  EXPECT_GT(refused, bytes.size() / 251);
  EXPECT_FALSE(isRefused());
  for (const std::size_t size : {200'000u, 65'536u, 50u, 0u}) {
    std::filesystem::resize_file(file.path(), size);
    EXPECT_TRUE(isRefused()) << size;
  }
}

}  // namespace
}  // namespace clusterkit::sqlite
