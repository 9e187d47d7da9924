// A data folder in which something is missing or changed: the store is refused, or repairs.
#include <gmock/gmock.h>

#include <fstream>

#include "reopened_store.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit::sqlite {
namespace {

using contract::BatchOf;
using contract::StoreUnderTest;
using testing::HasSubstr;

TEST_F(Reopen, S043_MissingHardStateIsRefusedAndSaysWhatToDo) {
  ASSERT_EQ(start().status, CK_OK);
  appendDurably(1, 5, 1);
  store->stop();
  alter("DELETE FROM control");
  const auto opened = start();
  EXPECT_EQ(opened.status, CK_CORRUPT);
  EXPECT_THAT(opened.error, HasSubstr("vote"));
  EXPECT_THAT(opened.error, HasSubstr("join as a new member"));
}

TEST_F(Reopen, S044_ChangedHardStateIsRefused) {
  ASSERT_EQ(start().status, CK_OK);
  ASSERT_EQ(store->submit(BatchOf().hard(5, 1, 0)), CK_OK);
  store->stop();
  alter("UPDATE control SET voted_for=2");
  const auto opened = start();
  EXPECT_EQ(opened.status, CK_CORRUPT);
  EXPECT_THAT(opened.error, HasSubstr("term and vote cannot be read"));
  EXPECT_THAT(opened.error, HasSubstr("join as a new member"));
}

TEST_F(Reopen, ChangedOrMissingNamedValueIsRefused) {
  ASSERT_EQ(start().status, CK_OK);
  ASSERT_EQ(store->submit(BatchOf().meta("a", "1").meta("b", "2")), CK_OK);
  store->stop();
  alter("DELETE FROM meta WHERE name=CAST('a' AS BLOB)");
  EXPECT_EQ(start().status, CK_CORRUPT);
}

TEST_F(Reopen, RowsFromTheMiddleToTheEndAreGivenUpWhenOneIsMissing) {
  ASSERT_EQ(start().status, CK_OK);
  appendDurably(1, 50, 1);
  stopInFormat(3);
  alter("DELETE FROM log WHERE last=31");
  expectRepairing(30, 50);
  EXPECT_TRUE(std::filesystem::exists(storeFolder() / "damaged.db")) << "what was dropped is kept for people";
  appendDurably(31, 40, 2);
  store->stop();
  EXPECT_TRUE(start().repairing()) << "a restart does not make it whole";
  appendDurably(41, 50, 2);
  store->stop();
  EXPECT_FALSE(start().repairing());
}

TEST_F(Reopen, SwappedRowsAreFound) {
  ASSERT_EQ(start().status, CK_OK);
  appendDurably(1, 10, 1);
  stopInFormat(3);
  alter(
      "UPDATE log SET last=100 WHERE last=4; UPDATE log SET last=4 WHERE last=5; UPDATE log SET last=5 WHERE "
      "last=100");
  const auto opened = start();
  EXPECT_TRUE(opened.repairing());
  EXPECT_EQ(opened.image.last_index, 3u);
}

TEST_F(Reopen, DeletedDatabaseBesideAMarkIsRefused) {
  ASSERT_EQ(start().status, CK_OK);
  appendDurably(1, 10, 1);
  store->stop();
  std::filesystem::remove(storeFolder() / "store.db");
  EXPECT_EQ(start().status, CK_CORRUPT);
  EXPECT_EQ(start().status, CK_CORRUPT) << "and is not made anew by the first attempt";
}

TEST_F(Reopen, EmptyDatabaseWithoutAMarkIsRefusedAndTheLogIsKept) {
  ASSERT_EQ(start().status, CK_OK);
  appendDurably(1, 10, 1);
  store->stop();
  std::filesystem::resize_file(storeFolder() / "store.db", 0);
  std::filesystem::remove(storeFolder() / "high-water");
  EXPECT_EQ(start().status, CK_CORRUPT);
  EXPECT_TRUE(test::readFile(storeFolder() / "log" / "segment-1").contains("entry 10"));
}

TEST_F(Reopen, SnapshotsOrAWalWithoutDatabaseAndMarkAreRefusedAndKept) {
  ASSERT_EQ(start().status, CK_OK);
  appendDurably(1, 10, 1);
  ASSERT_EQ(store->snapshot(5, 1, "five"), CK_OK);
  store->stop();
  for (const char* file : {"store.db", "store.db-wal", "high-water"})
    std::filesystem::remove(storeFolder() / file);
  EXPECT_EQ(start().status, CK_CORRUPT) << "it may be all that is left of the state";
  EXPECT_FALSE(std::filesystem::is_empty(storeFolder() / "snapshots"));
  std::filesystem::remove_all(storeFolder() / "snapshots");
  std::ofstream(storeFolder() / "store.db-wal") << "what was acknowledged";
  EXPECT_EQ(start().status, CK_CORRUPT);
  EXPECT_TRUE(std::filesystem::exists(storeFolder() / "store.db-wal"));
}

// One bit of it makes a row's number a million too high, and nothing else looks wrong.
TEST_F(Reopen, TheNumberOfADamagedRowIsNotTakenForWhatWasAcknowledged) {
  ASSERT_EQ(start().status, CK_OK);
  appendDurably(1, 50, 1);
  stopInFormat(3);
  alter("UPDATE log SET last=1068576 WHERE last=50");
  expectRepairing(49, 50);
}

// There is no room for it, or no leave to write it: what the repair needs is little beside that.
TEST_F(Reopen, ARepairNeedsNoCopyOfTheDamagedDatabase) {
  ASSERT_EQ(start().status, CK_OK);
  appendDurably(1, 50, 1);
  stopInFormat(3);
  alter("DELETE FROM log WHERE last=31");
  std::filesystem::create_directory(storeFolder() / "damaged.db");
  const auto opened = start();
  ASSERT_EQ(opened.status, CK_OK) << opened.error;
  EXPECT_TRUE(opened.repairing());
  EXPECT_THAT(store->host().logged(), testing::Contains("store_damaged_not_copied"));
  appendDurably(31, 50, 2);
  store->stop();
  EXPECT_FALSE(start().repairing());
}

TEST_F(Reopen, DeletedMarkIsRepairing) {
  ASSERT_EQ(start().status, CK_OK);
  appendDurably(1, 10, 1);
  store->stop();
  std::filesystem::remove(storeFolder() / "high-water");
  EXPECT_TRUE(start().repairing());
  store->stop();
  EXPECT_TRUE(start().repairing());
  appendDurably(11, 11, 2);
  store->stop();
  EXPECT_FALSE(start().repairing());
}

TEST_F(Reopen, S046_DeletedWalIsRepairing) {
  ASSERT_EQ(start().status, CK_OK);
  appendDurably(1, 10, 1);
  ASSERT_EQ(store->snapshot(5, 1, "five"), CK_OK);
  StoreUnderTest other("sqlite", copyWithoutWal(folder.path()));
  const auto opened = other.open();
  ASSERT_EQ(opened.status, CK_OK) << opened.error;
  EXPECT_TRUE(opened.repairing());
  EXPECT_EQ(opened.image.high_water_index, 11u) << "only a new entry proves that the log is the leader's";
}

// Or the node would vote while others still count on what it has lost.
TEST_F(Reopen, S046_ARepairIsNotForgottenWithTheNextWal) {
  ASSERT_EQ(start().status, CK_OK);
  appendDurably(1, 10, 1);
  ASSERT_EQ(store->snapshot(5, 1, "five"), CK_OK);
  const auto once = copyWithoutWal(folder.path());
  StoreUnderTest repairing("sqlite", once);
  ASSERT_TRUE(repairing.open().repairing());
  StoreUnderTest again("sqlite", copyWithoutWal(once));
  const auto opened = again.open();
  ASSERT_EQ(opened.status, CK_OK) << opened.error;
  EXPECT_TRUE(opened.repairing());
  EXPECT_EQ(opened.image.high_water_index, 11u) << "only a new entry proves that the log is the leader's";
}

}  // namespace
}  // namespace clusterkit::sqlite
