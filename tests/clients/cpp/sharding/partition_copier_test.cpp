// From which stores a partition is copied, and when the copy counts.
#include "clients/cpp/sharding/partition_copier.hpp"

#include "clients/cpp/sharding/store_part_fixture.hpp"

namespace clusterkit {
namespace {

class PartitionCopierTest : public StorePartFixture {
 protected:
  using Code = StoreReply::Code;
  static constexpr LogIndex kOrder{5};

  PartitionCopierTest() { copier_->reset(); }

  void follow(const PartitionOwnership& now) {
    enter(mapOf(now));
    copier_->onEpoch(kPartition);
    scheduler_.runFor({});
  }
  void orderCopyFrom(const Owners& inSync) { follow(servedBy(2, inSync, {{kSelf, kOrder}})); }
  // Returns the source that was copied.
  MemberId completeCopy(Code code, std::uint64_t runAtBegin, std::uint64_t runAtEnd) {
    EXPECT_EQ(ports_.sent.at(0).request.kind, StoreRequest::Kind::BeginCopy);
    replyWith(code, runAtBegin);
    auto copy = take(ports_.copies);
    copy.onDone(true);
    EXPECT_EQ(ports_.sent.at(0).request.kind, StoreRequest::Kind::EndCopy);
    replyWith(code, runAtEnd);
    return copy.from;
  }

  std::unique_ptr<PartitionCopier> copier_ = std::make_unique<PartitionCopier>(
      PartitionCopier::Dependencies{loop_, ports_, view_, marks_}, [this](PartitionId partition) {
        loop_.post([this, partition] { copier_->beginQueuedCopy(partition); });
      });
};

TEST_F(PartitionCopierTest, MarksThenCopiesThenReportsItsOrder) {
  orderCopyFrom({kSecond});
  EXPECT_EQ(markedEpoch(), Epoch(2));
  EXPECT_EQ(completeCopy(Code::Done, 1, 1), kSecond);
  EXPECT_EQ(std::get<ReportPartitionsReady>(ports_.reports.at(0).report).copies.at(0).handoff, kOrder);
  EXPECT_EQ(marks_.find(kPartition)->holding, Holding::Complete);
}

TEST_F(PartitionCopierTest, CopiesAgainWhenTheSourcesRunHasChanged) {
  orderCopyFrom({kSecond});
  completeCopy(Code::Done, 1, 2);
  EXPECT_TRUE(ports_.reports.empty());
  EXPECT_EQ(marks_.find(kPartition)->holding, Holding::Partial);
  scheduler_.runFor(kStoreRetry);
  completeCopy(Code::Done, 2, 2);
  EXPECT_EQ(ports_.reports.size(), 1U);
}

TEST_F(PartitionCopierTest, TriesTheNextOwnerWhenASourceSaysThatItIsNotInSync) {
  orderCopyFrom({kSecond, kThird});
  replyWith(Code::NotWhole);
  EXPECT_TRUE(ports_.copies.empty());
  scheduler_.runFor(kStoreRetry);
  EXPECT_EQ(ports_.sent.at(0).to, kThird);
}

TEST_F(PartitionCopierTest, MergesEveryOtherOfferOnceWhenNoOwnerIsInSync) {
  PartitionOwnership now = servedBy(2, {}, {{kSelf, kOrder}});
  now.mergeFrom = {kSelf, kSecond, kThird};
  follow(now);
  EXPECT_EQ(completeCopy(Code::NotWhole, 1, 1), kThird);
  replyWith(Code::NotReady);
  scheduler_.runFor(kStoreRetry);
  EXPECT_TRUE(ports_.reports.empty());
  EXPECT_EQ(completeCopy(Code::NotWhole, 1, 1), kSecond);
  EXPECT_EQ(ports_.reports.size(), 1U);
}

TEST_F(PartitionCopierTest, DoesNotWaitForASourceThatHasLeftTheInSyncSet) {
  orderCopyFrom({kSecond, kThird});
  follow(servedBy(3, {kThird}, {{kSelf, kOrder}}));
  scheduler_.runFor(kStoreRetry);
  replyWith(Code::Done);
  EXPECT_TRUE(ports_.copies.empty()) << "the late reply is that of the former source";
  EXPECT_EQ(completeCopy(Code::Done, 1, 1), kThird);
}

TEST_F(PartitionCopierTest, DiscardsACopyWhenItsOrderIsReplaced) {
  orderCopyFrom({kSecond});
  replyWith(Code::Done);
  follow(servedBy(3, {kSecond}, {{kSelf, LogIndex(6)}}));
  take(ports_.copies).onDone(true);
  completeCopy(Code::Done, 1, 1);
  EXPECT_TRUE(ports_.sent.empty());
  EXPECT_EQ(std::get<ReportPartitionsReady>(ports_.reports.at(0).report).copies.at(0).handoff, LogIndex(6));
}

TEST_F(PartitionCopierTest, ReportsSinglyWhenTheBatchIsRefused) {
  orderCopyFrom({kSecond});
  completeCopy(Code::Done, 1, 1);
  take(ports_.reports).onDone(false);
  EXPECT_EQ(std::get<ReportPartitionReady>(ports_.reports.at(0).report).handoff, kOrder);
}

TEST_F(PartitionCopierTest, AsksNoSourceWhileItCannotWriteItsMark) {
  marks_.mark(kPartition);
  disk_.isFull = true;
  orderCopyFrom({kSecond});
  EXPECT_TRUE(ports_.sent.empty());
  disk_.isFull = false;
  scheduler_.runFor(kStoreRetry);
  EXPECT_EQ(ports_.sent.size(), 1U);
}

TEST_F(PartitionCopierTest, IgnoresAReplyAfterItsDestruction) {
  orderCopyFrom({kSecond});
  copier_.reset();
  replyWith(Code::Done);
  EXPECT_TRUE(ports_.copies.empty());
}

}  // namespace
}  // namespace clusterkit
