#include "fake_database.hpp"

namespace clusterkit::key_value {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;

class KeyValueWriting : public OnFakeDatabase {
 protected:
  void SetUp() override { ASSERT_EQ(start().status, CK_OK); }
};

TEST_F(KeyValueWriting, TakesTheDatabasesOwnOptionsBesideTheCommonOnes) {
  EXPECT_EQ(data.pages, 7);
  ASSERT_EQ(start({{"pages", "9"}, {"queue_limit", "1MiB"}}).status, CK_OK);
  EXPECT_EQ(data.pages, 9);
}

TEST_F(KeyValueWriting, RefusesASecondOpenerUntilTheFirstHasStopped) {
  const auto refused = another()->open();
  EXPECT_EQ(refused.status, CK_CONFLICT);
  EXPECT_THAT(refused.error, HasSubstr("is in use"));
  EXPECT_EQ(data.opens, 1u);
  ASSERT_EQ(store->stop(), CK_OK);
  EXPECT_EQ(another()->open().status, CK_OK);
}

TEST_F(KeyValueWriting, WritesAllBatchesThatCameDuringAWriteAsOne) {
  const std::uint64_t before = data.writes;
  std::unique_lock slowDisk(data.mutex);
  ASSERT_EQ(store->submit(BatchOf().entry(1, 1, "x")), CK_OK);
  ASSERT_TRUE(store->host().runUntil([&] { return data.writes > before; }));
  for (std::uint64_t i = 2; i <= 100; ++i) ASSERT_EQ(store->submit(BatchOf().entry(i, 1, "x")), CK_OK);
  EXPECT_EQ(store->durable(), 0u) << "no write has returned";
  slowDisk.unlock();
  ASSERT_TRUE(store->allDurable());
  EXPECT_EQ(data.writes, before + 2);
}

TEST_F(KeyValueWriting, ServesWhatItHasTakenWhileTheDiskIsFullAndThenGoesOn) {
  write(BatchOf().entry(1, 1, "kept").entry(2, 1, "replaced").entry(3, 1, "cut").meta("old", "x"));
  data.writeFails = CK_NO_SPACE;
  ASSERT_EQ(
      store->submit(BatchOf().truncateFrom(2).entry(2, 2, "new").meta("old", std::nullopt).meta("k", "v")),
      CK_OK);
  EXPECT_EQ(submitUntilRefused(), CK_NO_SPACE);
  EXPECT_THAT(store->read(1, 9).entries, ElementsAre(Entry{1, 1, "kept"}, Entry{2, 2, "new"}));
  EXPECT_EQ(store->meta("k"), "v");
  EXPECT_EQ(store->names(), std::vector<std::string>{"k"});
  EXPECT_EQ(store->durable(), 1u);
  EXPECT_EQ(store->writables(), 0u);

  data.writeFails = CK_OK;
  EXPECT_TRUE(store->allDurable());
  EXPECT_TRUE(store->host().runUntil([&] { return store->writables() == 1; }));
  EXPECT_THAT(store->host().logged(), ElementsAre("store_disk_full", "store_disk_has_space"));
  EXPECT_EQ(store->host().fatals(), 0u);
  EXPECT_EQ(start().image.last_term, 2u);
}

TEST_F(KeyValueWriting, SaysWhatIsLostWhenItStopsOnAFullDisk) {
  append(1, 1, 1);
  data.writeFails = CK_NO_SPACE;
  ASSERT_EQ(store->submit(BatchOf().entry(2, 1, "lost")), CK_OK);
  const ck_token commit = store->startSnapCommit(store->snapCreate(1, 1).value);
  ASSERT_EQ(store->stop(), CK_OK);
  ASSERT_EQ(store->durableErrors().size(), 1u);
  EXPECT_EQ(store->durableErrors()[0].code, CK_NO_SPACE);
  EXPECT_EQ(store->host().wait(commit).status, CK_NO_SPACE);
  EXPECT_EQ(start().status, CK_NO_SPACE);

  data.writeFails = CK_OK;
  const auto opened = start();
  EXPECT_FALSE(opened.repairing());
  EXPECT_EQ(opened.image.last_index, 1u);
}

TEST_F(KeyValueWriting, NeverWritesAgainAfterAFailedWrite) {
  append(1, 1, 1);
  data.writeFails = CK_IO;
  ASSERT_EQ(store->submit(BatchOf().entry(2, 1, "x")), CK_OK);
  EXPECT_EQ(submitUntilRefused(), CK_FATAL);
  const std::uint64_t writes = data.writes;
  data.writeFails = CK_OK;
  EXPECT_EQ(store->read(1, 2).status, CK_IO);
  EXPECT_EQ(store->snapshot(1, 1, "state"), CK_IO);
  ASSERT_EQ(store->stop(), CK_OK);
  EXPECT_EQ(data.writes, writes);
  EXPECT_EQ(store->durable(), 1u);
  EXPECT_EQ(store->durableErrors().size(), 1u);
  EXPECT_EQ(store->host().fatals(), 1u);
}

TEST_F(KeyValueWriting, EndsWhenTheWriteOfASnapshotFails) {
  data.writeFails = CK_IO;
  EXPECT_EQ(store->snapshot(1, 1, "state"), CK_IO);
  EXPECT_EQ(store->host().fatals(), 1u);
}

TEST_F(KeyValueWriting, FailsOnlyTheReadWhenAScanFails) {
  append(1, 1, 1);
  data.scanFails = CK_IO;
  EXPECT_EQ(store->read(1, 2).status, CK_IO);
  data.scanFails = CK_OK;
  append(2, 2, 1);
  EXPECT_EQ(store->read(1, 3).entries.size(), 2u);
}

TEST_F(KeyValueWriting, WritesALargeSnapshotInSlicesAndReadsAcrossChunks) {
  const std::string state = stateOf(5 * 1024 * 1024 + 17);
  const auto handle = store->snapCreate(5, 1);
  ASSERT_EQ(store->snapWrite(handle.value, 0, state.substr(0, 3)), CK_OK);
  ASSERT_EQ(store->snapWrite(handle.value, 3, state.substr(3)), CK_OK);
  ASSERT_EQ(store->snapCommit(handle.value), CK_OK);
  EXPECT_LT(data.largestWrite, 1025u * 1024);
  ASSERT_EQ(start().image.snapshot.total_size, state.size());
  const auto open = store->snapOpen();
  EXPECT_EQ(store->snapRead(open.value, chunkBytes - 1000, 2000).bytes,
            state.substr(chunkBytes - 1000, 2000));
  EXPECT_TRUE(store->snapRead(open.value, 0, 1 << 30).bytes == state);
}

TEST_F(KeyValueWriting, ErasesASnapshotThatDidNotFitAndKeepsTheOneBefore) {
  ASSERT_EQ(store->snapshot(5, 1, "five"), CK_OK);
  const auto handle = store->snapCreate(9, 1);
  ASSERT_EQ(store->snapWrite(handle.value, 0, stateOf(chunkBytes)), CK_OK);
  data.writeFails = CK_NO_SPACE;
  EXPECT_EQ(store->snapWrite(handle.value, chunkBytes, stateOf(chunkBytes)), CK_NO_SPACE);
  data.writeFails = CK_OK;
  EXPECT_EQ(store->snapCommit(handle.value), CK_NO_SPACE);
  EXPECT_TRUE(store->host().runUntil([&] { return count(allSnapshots()) == 2; }));
  EXPECT_EQ(store->snapshotBytes(), "five");
  EXPECT_EQ(store->host().fatals(), 0u);
}

TEST_F(KeyValueWriting, ErasesAnOldSnapshotWhenItsLastReaderHasClosed) {
  ASSERT_EQ(store->snapshot(5, 1, "five"), CK_OK);
  const auto five = store->snapOpen();
  ASSERT_EQ(store->snapshot(6, 1, "six"), CK_OK);
  ASSERT_EQ(store->snapshot(7, 1, "seven"), CK_OK);
  append(8, 8, 1);
  EXPECT_EQ(count(allSnapshots()), 4u) << "a header and a chunk each, of five and seven";
  store->snapClose(five.value);
  EXPECT_TRUE(store->host().runUntil([&] { return count(allSnapshots()) == 2; }));
}

TEST_F(KeyValueWriting, ErasesAtTheStartWhatAnUnfinishedSnapshotHasLeft) {
  ASSERT_EQ(store->snapWrite(store->snapCreate(9, 1).value, 0, stateOf(2 * chunkBytes)), CK_OK);
  store.reset();
  ASSERT_EQ(count(allSnapshots()), 2u);
  EXPECT_FALSE(start().repairing());
  EXPECT_EQ(count(allSnapshots()), 0u);
}

TEST_F(KeyValueWriting, RefusesASnapshotThatTheDatabaseDoesNotGiveBack) {
  const auto handle = store->snapCreate(9, 1);
  ASSERT_EQ(store->snapWrite(handle.value, 0, stateOf(chunkBytes)), CK_OK);
  data.records.rbegin()->second[10] ^= 1;
  EXPECT_EQ(store->snapCommit(handle.value), CK_CORRUPT);
  EXPECT_EQ(store->snapOpen().status, CK_NOT_FOUND);
  EXPECT_THAT(store->host().logged(), testing::Not(Contains("store_repairing")));
}

}  // namespace
}  // namespace clusterkit::key_value
