// Tests what happens when the store of the last in-sync owner starts without its data.
#include <array>

#include "cluster/apply/application_fixture.hpp"
#include "facade/application_health.hpp"

namespace clusterkit {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class LostData : public ApplicationFixture {
 protected:
  // Nodes 1 and 2 own the partition, and both have marked a write.
  void bootstrap(FeatureLevel level = kNewestLevel) {
    found(1, level);
    for (const int number : {1, 2, 3, 4}) start(number);
    move(1, 2);
    write();
  }
  // Node 1 takes a write alone, and its store then starts on an empty volume. Returns the real volume's mark.
  PartitionMark loseLastCopy() {
    must(ReportOwnerSync{member(1), member(2), false});
    write();
    const PartitionMark volume = marks_.at(1);
    startWiped(1);
    return volume;
  }
  void startOn(int number, const PartitionMark& volume) {
    marks_[number] = volume;
    start(number);
  }
};

TEST_F(LostData, TakesThePartitionOfflineUntilTheDataReturns) {
  bootstrap();
  const PartitionMark volume = loseLastCopy();
  EXPECT_TRUE(isOffline());
  EXPECT_THAT(awaited(), ElementsAre("node-1"));
  EXPECT_THAT(
      facade::applicationProblems(state()),
      ElementsAre(testing::AllOf(HasSubstr("node-1 was the last one in sync"), HasSubstr("promote"))));

  start(2);
  startWiped(1);
  must(startOf(1, StoredData::Complete));  // The wrong volume has a history file by now.
  setStatus(1, NodeStatus::Down);
  must(RejoinNode{state().findNode(member(1))->spec, {}});
  EXPECT_TRUE(isOffline());

  startOn(1, volume);
  EXPECT_THAT(whole(), ElementsAre("node-1"));
  finishCopies();
  EXPECT_THAT(whole(), ElementsAre("node-1", "node-2"));
  EXPECT_THAT(facade::recentRollbacks(state(), now_), IsEmpty());
  start(1);
  EXPECT_THAT(whole(), ElementsAre("node-1", "node-2")) << "the next start is an ordinary one";
}

TEST_F(LostData, IsNotReplacedByABackup) {
  bootstrap();
  PartitionMark backup = marks_.at(1);
  loseLastCopy();
  backup.holding = Holding::Partial;
  marks_[1] = backup;
  must(startOf(1, StoredData::Incomplete));
  start(1);
  EXPECT_TRUE(isOffline());
}

TEST_F(LostData, ReturnsAlsoAfterTheNodeHasLostItsDirectory) {
  bootstrap();
  const PartitionMark volume = loseLastCopy();
  loseDirectory(1);
  EXPECT_TRUE(isOffline());
  startOn(1, volume);
  EXPECT_THAT(whole(), ElementsAre("node-1"));
}

TEST_F(LostData, ReturnsAlsoAfterTheFirstStartOfANewNodeHasLackedIt) {
  bootstrap();
  must(ReportOwnerSync{member(1), member(2), false});
  write();
  const PartitionMark volume = marks_.at(1);
  loseDirectory(1);
  startWiped(1);
  EXPECT_TRUE(isOffline());
  startOn(1, volume);
  EXPECT_THAT(whole(), ElementsAre("node-1"));
}

TEST_F(LostData, IsAwaitedOnTheVolumeThatHasTakenTheLastWrite) {
  bootstrap();
  std::array<PartitionMark, 2> volumes{marks_.at(1)};
  startWiped(1);
  for (const std::size_t present : {1U, 0U, 1U}) {
    finishCopies();
    must(ReportOwnerSync{member(2), member(1), true});
    must(PromoteReplicas{state().mapEpoch(), {{kPartition, {member(1), member(2)}}}});
    must(ReportOwnerSync{member(1), member(2), false});
    write();
    volumes.at(present) = marks_.at(1);
    for (int start = 0; start < 2; ++start) {
      startOn(1, volumes.at(1 - present));
      EXPECT_TRUE(isOffline()) << present;
    }
    startOn(1, volumes.at(present));
    ASSERT_THAT(whole(), ElementsAre("node-1")) << present;
    finishCopies();
    startOn(1, volumes.at(1 - present));
    ASSERT_THAT(whole(), ElementsAre("node-2")) << present;
  }
}

TEST_F(LostData, IsGivenUpByAPromotionOfTheOwnerThatWasInSyncBefore) {
  bootstrap();
  loseLastCopy();
  must(GiveUpWaiting{kPartition});
  EXPECT_THAT(whole(), ElementsAre("node-2"));
  finishCopies();
  EXPECT_THAT(whole(), ElementsAre("node-1", "node-2"));
  EXPECT_THAT(facade::applicationProblems(state()), IsEmpty());
}

TEST_F(LostData, IsGivenUpWithItsNodeOnlyByConsent) {
  bootstrap();
  loseLastCopy();
  RemoveNode removal{member(1)};
  EXPECT_EQ(run(removal).code, OutcomeCode::LastCopy);
  removal.consent = RemoveNode::Consent::LoseLastCopies;
  must(removal);
  EXPECT_THAT(whole(), ElementsAre("node-2"));
}

TEST_F(LostData, IsOutdatedWhenItReturnsAfterTheStoreHasCaughtUpOnAnotherVolume) {
  bootstrap();
  const PartitionMark volume = marks_.at(1);
  startWiped(1);
  finishCopies();
  write();
  start(1);
  ASSERT_THAT(whole(), ElementsAre("node-1", "node-2"));
  startOn(1, volume);
  EXPECT_THAT(whole(), ElementsAre("node-2"));
}

TEST_F(LostData, IsOutdatedWhenItWasLeftOverFromAnEarlierOwnership) {
  bootstrap();
  const PartitionMark leftOver = marks_.at(2);
  move(1, 3);
  startWiped(2);
  move(1, 2);
  write();
  startOn(2, leftOver);
  EXPECT_THAT(whole(), ElementsAre("node-1"));
}

TEST_F(LostData, IsNotAwaitedIfTheClusterPromotesByItself) {
  bootstrap();
  RebalancePolicy policy = *state().rebalancePolicy;
  policy.noWholeOwner = NoWholeOwner::Promote;
  must(SetRebalancePolicy{policy});
  loseLastCopy();
  EXPECT_THAT(whole(), ElementsAre("node-2"));
  EXPECT_EQ(facade::recentRollbacks(state(), now_).size(), 1u);
}

TEST_F(LostData, IsNotAwaitedInTheLogOfAnOlderFeatureLevel) {
  bootstrap(kAwaitedDataLevel - 1);
  loseLastCopy();
  EXPECT_THAT(whole(), ElementsAre("node-2"));
}

}  // namespace
}  // namespace clusterkit
