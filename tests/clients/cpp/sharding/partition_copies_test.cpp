// Tests who may serve a partition and who must copy it, with the shortest history for each coordinator rule.
#include "cluster/model/partition_copies.hpp"

#include <gtest/gtest.h>

#include <set>

namespace clusterkit {
namespace {

const MemberId A(1), B(2), C(3);

class PartitionStory : public ::testing::Test {
 protected:
  void settle(PartitionCopies& copies) const {
    copies.settle([this](MemberId member) { return !down_.contains(member); });
  }
  void goesDown(PartitionCopies& copies, MemberId member) {
    down_.insert(member);
    copies.away(member);
    settle(copies);
  }
  void returns(PartitionCopies& copies, MemberId member, LogIndex order,
               StoredData data = StoredData::Complete) {
    down_.erase(member);
    copies.returned(member, data, order);
    settle(copies);
  }

  std::set<MemberId> down_;
  PartitionCopies copies_{Owners{A, B}, nullptr};
};

TEST_F(PartitionStory, AnOwnerThatWasDownHasMissedWritesAndCopies) {
  goesDown(copies_, A);
  EXPECT_EQ(copies_.owners().front(), B) << "the other owner serves";
  EXPECT_FALSE(copies_.isWhole(A));
  returns(copies_, A, LogIndex(7));
  EXPECT_EQ(copies_.filling(), (std::vector<FillingOwner>{{A, LogIndex(7)}}));
  ASSERT_TRUE(copies_.report(A, LogIndex(7)));
  EXPECT_EQ(copies_.record(PartitionId(0)), std::nullopt) << "all are whole again";
}

TEST_F(PartitionStory, TheLastWholeOwnerIsWaitedFor) {
  goesDown(copies_, A);
  returns(copies_, A, LogIndex(7));
  goesDown(copies_, B);
  EXPECT_EQ(copies_.whole(), Owners{B}) << "A lacks what B alone has taken";
  EXPECT_EQ(copies_.owners().front(), B);
  returns(copies_, B, LogIndex(8));
  EXPECT_EQ(copies_.whole(), Owners{B});
  EXPECT_EQ(copies_.filling().size(), 1u) << "only A copies";
}

TEST_F(PartitionStory, AnOperatorCanGoOnWithoutTheLastWholeOwner) {
  goesDown(copies_, A);
  returns(copies_, A, LogIndex(7));
  goesDown(copies_, B);
  const auto isUp = [this](MemberId member) { return !down_.contains(member); };
  copies_.promote(copies_.bestSuccessor(isUp), LogIndex(8));
  settle(copies_);
  EXPECT_EQ(copies_.owners().front(), A);
  EXPECT_TRUE(copies_.mayHaveLostWrites());
  returns(copies_, B, LogIndex(9));
  EXPECT_FALSE(copies_.isWhole(B)) << "it copies like anybody else";
}

TEST_F(PartitionStory, AReportCountsOnlyForItsOwnOrder) {
  copies_.add({C}, LogIndex(5));
  returns(copies_, C, LogIndex(6), StoredData::Incomplete);
  EXPECT_FALSE(copies_.report(C, LogIndex(5))) << "that copy was lost";
  EXPECT_TRUE(copies_.report(C, LogIndex(6)));
}

TEST_F(PartitionStory, WhoWasWholeLatestTakesOverWhenTheLastOneHasLostItsData) {
  PartitionCopies copies({Owners{A, B, C}}, nullptr);
  goesDown(copies, C);
  goesDown(copies, A);
  returns(copies, A, LogIndex(7));
  returns(copies, C, LogIndex(8));
  returns(copies, B, LogIndex(9), StoredData::Incomplete);
  EXPECT_EQ(copies.whole(), Owners{A});
  EXPECT_TRUE(copies.mayHaveLostWrites());
  EXPECT_EQ(copies.filling().size(), 2u);
}

}  // namespace
}  // namespace clusterkit
