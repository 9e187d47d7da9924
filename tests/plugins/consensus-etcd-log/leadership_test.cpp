#include "plugins/consensus-etcd-log/story.hpp"

namespace clusterkit::sim {
namespace {

TEST_F(EtcdLog, TheLastOfThreeNodesLeadsWithinTheLeaseAndASecond) {
  found(3);
  kill(1);
  kill(2);
  ASSERT_TRUE(eventually([&] { return node(3).leads(); }, settings.lease + 1s));
  EXPECT_EQ(write(3, "alone"), Status::Ok);
  EXPECT_TRUE(eventually([&] { return node(3).consensus().engine()->holders == std::vector{MemberId(3)}; }));
}

TEST_F(EtcdLog, ANodeThatHasJustRestartedLeavesTheElectionToOthers) {
  found(3);
  stop(2);
  start(2);
  ASSERT_EQ(write(1, "after the restart"), Status::Ok);
  runFor(1s);
  kill(1);
  EXPECT_EQ(awaitLeader(), 3);
}

TEST_F(EtcdLog, ALeaderKeepsLeadingWhenAllFollowersDie) {
  found(3);
  kill(2);
  kill(3);
  EXPECT_FALSE(eventually([&] { return !node(1).leads(); }));
  EXPECT_EQ(write(1, "alone"), Status::Ok);
}

TEST_F(EtcdLog, HandsOverToTheNamedMemberWithoutLosingAWrite) {
  found(3);
  const Pending underWay = propose(1, "under way");
  runFor(1us);
  std::optional<Status> status;
  node(1).consensus().stepDown(MemberId(3), [&](const CallOutcome& outcome) { status = outcome.status; });
  ASSERT_TRUE(eventually([&] { return status && node(3).leads(); }, 50ms));
  EXPECT_EQ(status, Status::Ok);
  EXPECT_EQ(await(underWay).status, Status::Ok);
  EXPECT_THAT(node(3).commands, ElementsAre("under way"));
}

TEST_F(EtcdLog, ANodeThatStopsLeavesNoLeaseToWaitFor) {
  found(2);
  stop(1);
  EXPECT_TRUE(eventually([&] { return node(2).leads(); }, 100ms));
  stop(2);
  start(2);
  EXPECT_TRUE(eventually([&] { return node(2).leads(); }, 100ms));
}

TEST_F(EtcdLog, ALeaderThatNoNodeReachesResigns) {
  found(3);
  cutBetween(1, {2, 3});
  ASSERT_TRUE(eventually([&] { return leader() > 1; }, 3s));
  EXPECT_EQ(write(leader(), "reachable"), Status::Ok);
}

TEST_F(EtcdLog, NodesThatCannotReachEachOtherElectOneAgainWhenTheyCan) {
  found(3);
  cutBetween(1, {2, 3});
  cutBetween(2, {3});
  runFor(15s);
  EXPECT_FALSE(eventually([&] { return leader() != 0; }));
  network.mendAll();
  EXPECT_TRUE(eventually([&] { return leader() != 0; }, 1s));
}

TEST_F(EtcdLog, ALeaderThatExactlyHalfOfTheNodesReachStays) {
  found(4);
  cutBetween(1, {3, 4});
  EXPECT_FALSE(eventually([&] { return !node(1).leads(); }));
}

TEST_F(EtcdLog, AFrozenLeaderLearnsOfItsSuccessorBeforeItsBarrierEnds) {
  found(2);
  node(1).loop.freezeFor(settings.lease + 2s);
  ASSERT_TRUE(eventually([&] { return node(2).leads(); }));
  ASSERT_EQ(write(2, "newer"), Status::Ok);
  EXPECT_EQ(read(1), Status::Ok);
  EXPECT_FALSE(node(1).leads());
  EXPECT_THAT(node(1).commands, ElementsAre("newer"));
}

TEST_F(EtcdLog, ALeaderWithAFullDiskHandsOver) {
  found(2);
  directory(1).disk.fill();
  const Pending pending = propose(1, "committed");
  ASSERT_TRUE(eventually([&] { return node(2).leads(); }, 1s));
  directory(1).disk.free();
  EXPECT_EQ(await(pending).status, Status::Ok);
}

TEST_F(EtcdLog, ALeaderHandsOverWhenItsHangingDiskTakesNoMoreEntries) {
  found(2);
  directory(1).disk.faults.hangsUntil = scheduler.now() + 1h;
  for (int sent = 0; sent < 1000 && node(1).leads(); ++sent) {
    propose(1, "command");
    runFor(10ms);
  }
  EXPECT_FALSE(node(1).leads());
  ASSERT_TRUE(eventually([&] { return node(2).leads(); }, 1s));
  EXPECT_EQ(write(2, "after"), Status::Ok);
}

TEST_F(EtcdLog, ACopyOfADataDirectoryDoesNotCampaignAndSaysWhy) {
  found(1);
  Directory& copy = directories[9] = directory(1);
  copy.disk.onSpace = nullptr;
  start(9, &elsewhere);
  ASSERT_TRUE(shows(9, EngineProblem::Duplicate));
  EXPECT_THAT(node(9).problemText(), HasSubstr("copy"));
  EXPECT_FALSE(eventually([&] { return node(9).leads() || !node(1).leads(); }));
}

TEST_F(EtcdLog, ANodeThatStartsAgainAtOnceDoesNotTakeItselfForACopy) {
  found(1);
  kill(1);
  start(1);
  EXPECT_TRUE(eventually([&] { return node(1).leads() || node(1).problem() != EngineProblem::None; }));
  EXPECT_TRUE(node(1).leads());
}

TEST_F(EtcdLog, ARemovedMemberLearnsOfItAndGivesUpItsLease) {
  found(2);
  node(1).consensus().changeMembers({ChangeKind::Remove, {MemberId(2), "", ""}}, [](const CallOutcome&) {});
  EXPECT_TRUE(eventually(
      [&] { return node(2).reportedRole == Role::Removed && countRecords(keys().holders()) == 1; }, 1s));
}

}  // namespace
}  // namespace clusterkit::sim
