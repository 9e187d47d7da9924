#include "moves/tracked_fixture.hpp"

namespace clusterkit {
namespace {

using testing::AllOf;
using testing::HasSubstr;

class CopyWaits : public TrackedFixture {
 protected:
  CopyWait onlyWait() const {
    const std::vector<CopyWait> waits = copyWaits(state());
    EXPECT_EQ(waits.size(), 1u);
    return waits.empty() ? CopyWait() : waits.front();
  }
};

TEST_F(CopyWaits, AreEmptyAtRest) {
  bootstrapTracked(2, owners({1, 2}));
  EXPECT_TRUE(copyWaits(state()).empty());
  EXPECT_EQ(whyCopiesNeed(state(), member(1)), "");
}

TEST_F(CopyWaits, NameARunningCopyWithoutCallingItAProblem) {
  bootstrapTracked(3, owners({1}), 2);
  beginMove(owners({2}));
  EXPECT_EQ(onlyWait().reason, "node-2 is still copying partition-0");
  EXPECT_FALSE(onlyWait().isProblem);
  EXPECT_TRUE(copyWaits(state(), PartitionId(1)).empty());
  EXPECT_THAT(whyCopiesNeed(state(), member(1)), HasSubstr("node-2 is still copying"));
  EXPECT_EQ(whyCopiesNeed(state(), member(3)), "");
}

TEST_F(CopyWaits, NameThePartitionAndTheErrorOfAFailingHook) {
  bootstrapTracked(2, owners({1}));
  beginMove(owners({2}));
  failsToCopy(2, "disk full");
  EXPECT_EQ(onlyWait().kind, CopyWaitKind::Failing);
  EXPECT_THAT(onlyWait().text(), AllOf(HasSubstr("partition-0: disk full"), HasSubstr("fix the hook")));
}

TEST_F(CopyWaits, NameAProgramThatIsDownAndHowToRetireIt) {
  bootstrapTracked(2, owners({1}));
  killProgram(1);
  EXPECT_EQ(onlyWait().kind, CopyWaitKind::HookDown);
  EXPECT_THAT(onlyWait().text(), AllOf(HasSubstr("has the last in-sync copy of partition-0"),
                                       HasSubstr("clusterkit sink retire store")));
}

TEST_F(CopyWaits, NameADownNodeOnlyIfItHasALastCopy) {
  bootstrapTracked(3, owners({1, 2}));
  nodeFails(2);
  EXPECT_TRUE(copyWaits(state()).empty());
  nodeFails(1);
  EXPECT_EQ(onlyWait().kind, CopyWaitKind::OwnerDown);
  EXPECT_THAT(onlyWait().remedy, HasSubstr("clusterkit remove node-1 --lose-last-copies"));
}

TEST_F(CopyWaits, NameACrashLoopUntilTheProgramHasCaughtUp) {
  bootstrapTracked(2, owners({1, 2}));
  for (int start = 0; start < 4; ++start) startProgram(2);
  EXPECT_EQ(onlyWait().kind, CopyWaitKind::Restarting);
  finishCopies();
  EXPECT_EQ(node(2).fruitlessStarts, 0u);
}

TEST_F(CopyWaits, NameANodeWithoutADataHook) {
  bootstrapTracked(2, owners({1, 2}));
  must(AddNode{newestSpec(3), {}});
  must(status(3, NodeStatus::Active));
  EXPECT_EQ(onlyWait().reason, "node-3 has no data hook, so it gets no new copies");
}

TEST_F(CopyWaits, NameADrainThatKeepsTheDataOfAFirstRollout) {
  bootstrap(3, owners({1, 2, 3}));
  startProgram(1);
  must(DrainNode{member(1)});
  EXPECT_EQ(onlyWait().kind, CopyWaitKind::KeepsCopies);
}

TEST_F(CopyWaits, OfADrainOmitOtherNodesOnceItsMovesHaveBegun) {
  bootstrapTracked(3, owners({1}));
  killProgram(3);
  EXPECT_THAT(whyDrainWaits(state(), member(1)), HasSubstr("on node-3 is down"));
  beginMove(owners({2}));
  failsToCopy(2, "disk full");
  EXPECT_THAT(whyDrainWaits(state(), member(1)), HasSubstr("partition-0: disk full"));
}

TEST_F(CopyWaits, PutTheMostUrgentFirst) {
  bootstrapTracked(3, owners({1, 2, 3}));
  startProgram(2);
  killProgram(3);
  const std::vector<CopyWait> waits = copyWaits(state());
  ASSERT_EQ(waits.size(), 2u);
  EXPECT_EQ(waits[0].node, "node-3");
}

}  // namespace
}  // namespace clusterkit
