// When a store drops, marks and offers its data, and how it spreads that work over its loop.
#include "clients/cpp/sharding/local_partitions.hpp"

#include "clients/cpp/sharding/partition_work_queue.hpp"
#include "clients/cpp/sharding/store_part_fixture.hpp"

namespace clusterkit {
namespace {

class LocalPartitionsTest : public StorePartFixture {
 protected:
  LocalPartitionsTest() {
    local_.reset();
    follow(mapOf(servedBy(2, {kSelf})));
  }
  void follow(OwnershipMap map) {
    enter(std::move(map));
    local_.onEpoch(kPartition);
    local_.dropOrMark(kPartition);
  }

  LocalPartitions local_{view_, data_, marks_};
};

TEST_F(LocalPartitionsTest, DropsOnceAndMarksThatWhenAnotherOwnerServes) {
  follow(mapOf(servedBy(3, {kSecond})));
  follow(mapOf(servedBy(4, {kThird})));
  EXPECT_EQ(disk_.drops, 1);
  marks_.readAll();
  EXPECT_EQ(marks_.find(kPartition)->holding, Holding::Dropped);
}

TEST_F(LocalPartitionsTest, KeepsItsDataWhileItIsAnOwnerThatCatchesUp) {
  follow(mapOf(servedBy(3, {kSecond}, {{kSelf, LogIndex(5)}})));
  EXPECT_EQ(disk_.drops, 0);
}

TEST_F(LocalPartitionsTest, KeepsAndOffersItsDataWhenNoOwnerIsInSync) {
  EXPECT_FALSE(local_.hasDataToOffer(kPartition));
  follow(mapOf(servedBy(3, {})));
  EXPECT_EQ(disk_.drops, 0);
  EXPECT_TRUE(local_.hasDataToOffer(kPartition));
}

TEST_F(LocalPartitionsTest, ChangesItsGenerationWhenItWasOutOfSyncInBetween) {
  const std::uint64_t before = local_.generationOf(kPartition);
  follow(mapOf(servedBy(3, {kSecond, kSelf})));
  EXPECT_EQ(local_.generationOf(kPartition), before);
  follow(mapOf(servedBy(4, {kSecond}, {{kSelf, LogIndex(5)}})));
  follow(mapOf(servedBy(5, {kSecond, kSelf})));
  EXPECT_NE(local_.generationOf(kPartition), before);
}

TEST_F(LocalPartitionsTest, RenewsItsMarkOnlyWhenTheOwnersChange) {
  follow(mapOf(servedBy(3, {kSelf})));
  EXPECT_EQ(markedEpoch(), Epoch(2));
  follow(mapOf(servedBy(4, {kSelf, kSecond})));
  EXPECT_EQ(markedEpoch(), Epoch(4));
}

class PartitionWorkQueueTest : public StorePartFixture {
 protected:
  void add(std::initializer_list<std::uint32_t> numbers) {
    for (const std::uint32_t number : numbers) queue_->add(PartitionId(number));
  }

  std::vector<std::uint32_t> worked_;
  std::unique_ptr<PartitionWorkQueue> queue_ = std::make_unique<PartitionWorkQueue>(
      loop_, [this](PartitionId next) { worked_.push_back(next.value); });
};

TEST_F(PartitionWorkQueueTest, RunsEachPartitionOnceAndLetsOtherTasksRunInBetween) {
  add({2, 1, 2});
  loop_.post([this] { worked_.push_back(99); });
  EXPECT_TRUE(worked_.empty());
  scheduler_.runFor(kStoreRetry);
  EXPECT_EQ(worked_, (std::vector<std::uint32_t>{1, 99, 2}));
}

TEST_F(PartitionWorkQueueTest, RunsNothingThatWasQueuedBeforeAClearOrItsDestruction) {
  add({1});
  queue_->clear();
  scheduler_.runFor(kStoreRetry);
  add({2});
  scheduler_.runFor(kStoreRetry);
  add({3});
  queue_.reset();
  scheduler_.runFor(kStoreRetry);
  EXPECT_EQ(worked_, std::vector<std::uint32_t>{2});
}

}  // namespace
}  // namespace clusterkit
