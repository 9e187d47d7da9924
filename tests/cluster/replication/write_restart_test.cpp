// Forwarded writes while the follower or the leader restarts.
#include "cluster/replication/leader_forwarder.hpp"

#include "cluster/replication/writes_fixture.hpp"

namespace clusterkit::test {
namespace {

using namespace std::chrono_literals;

TEST_F(Writes, ARestartedNodeIsHeardWhateverItsClockSays) {
  EXPECT_EQ(fateOf(cluster_.propose(2, put("before"))), Fate::Applied);
  cluster_.start(2, 2).loop.shiftWall(-24h);
  cluster_.lead(1, 1, 2);
  const auto fate = cluster_.propose(2, put("after"));
  EXPECT_EQ(fateOf(fate), Fate::Applied);
  EXPECT_EQ(valueAt(1), "after");
}

TEST_F(Writes, WhatAnEarlierRunSentIsNotAppliedAgainByALateRepetition) {
  EXPECT_EQ(fateOf(cluster_.propose(2, put("old"))), Fate::Applied);
  const CarriedMessage old = carried("old");
  cluster_.start(2, 2);
  cluster_.lead(1, 1, 2);
  EXPECT_EQ(fateOf(cluster_.propose(2, put("new"))), Fate::Applied);
  cluster_.deliver(old);
  cluster_.runFor(100ms);
  EXPECT_EQ(timesLogged("old"), 1U);
  EXPECT_EQ(valueAt(1), "new");
}

// On etcd, a leader commits without its own disk, so it can restart with a term before the one it led.
TEST_F(Writes, ALeaderThatRestartsWithAnOlderTermDoesNotDenyWhatItTook) {
  cluster_.lead(1, 2);
  cluster_.commits = false;
  const auto fate = cluster_.propose(2, put("taken"));
  cluster_.runFor(5ms);
  const CarriedMessage repeated = carried("taken");
  cluster_.start(1, 2);
  cluster_.lead(0, 1, 1);
  cluster_.runFor(5ms);
  cluster_.deliver(repeated);
  cluster_.runFor(5ms);
  cluster_.lead(3, 3, 1);
  EXPECT_EQ(fateOf(fate), Fate::Unknown);
}

// On etcd, the followers can read the result of an election before the winner does.
TEST_F(Writes, ARestartedNodeTakesWhatArrivedBeforeItKnewThatItLeads) {
  cluster_.start(1, 2);
  cluster_.lead(0, 2);
  cluster_.lead(1, 2, 2);
  const auto fate = cluster_.propose(2, put("early"));
  cluster_.runFor(5ms);
  cluster_.deliver(carried("early"));
  cluster_.runFor(5ms);
  cluster_.lead(1, 2, 1);
  EXPECT_EQ(fateOf(fate), Fate::Applied);
  EXPECT_EQ(timesLogged("early"), 1U);
}

TEST_F(Writes, ANodeThatStopsRespondsToWhatItHolds) {
  cluster_.start(1, 2);
  cluster_.propose(2, put("held"));
  cluster_.runFor(5ms);
  EXPECT_EQ(cluster_.carried.back().from, MemberId(2));
  cluster_.node(1).coordinator.stop();
  cluster_.runFor(5ms);
  EXPECT_EQ(carried("it may have been taken before").to, MemberId(2));
}

TEST_F(Writes, ANodeThatKnowsNoLeaderYetHoldsALimitedNumberOfMessages) {
  cluster_.start(1, 2);
  cluster_.lead(0, 2);
  cluster_.lead(1, 2, 2);
  std::vector<ScriptedCluster::Fate> fates;
  for (std::size_t i = 0; i <= LeaderRequestServer::kMaxHeld; ++i)
    fates.push_back(cluster_.propose(2, put("many")));
  cluster_.runFor(5ms);
  cluster_.lead(1, 2, 1);
  EXPECT_EQ(fateOf(fates.front()), Fate::Applied);
  EXPECT_EQ(fateOf(fates.back()), Fate::Unknown);
  EXPECT_EQ(timesLogged("many"), LeaderRequestServer::kMaxHeld);
}

TEST_F(Writes, WhatAnEarlierRunLeftInTheLogRespondsToNobodyNow) {
  cluster_.commits = false;
  cluster_.propose(2, put("old"));
  cluster_.runFor(5ms);
  cluster_.start(2, 2);
  cluster_.lead(1, 1, 2);
  const auto fate = cluster_.propose(2, put("new"));
  cluster_.faults = [](const CarriedMessage&) { return 0; };  // the new command does not arrive
  cluster_.commits = true;
  cluster_.runFor(100ms);
  EXPECT_EQ(valueAt(2), "old");
  EXPECT_FALSE(fate->has_value()) << "it got the response to a command from before the restart";
}

// Found by the simulation (seed 100801): the new run sent its write again, and it was applied twice.
TEST_F(Writes, ARefusalOfAnEarlierRunsWriteSaysNothingAboutThisOnes) {
  cluster_.commits = false;
  cluster_.propose(2, put("old"));
  cluster_.runFor(5ms);
  auto& consensus = *cluster_.node(1).consensus.object;
  ASSERT_EQ(consensus.waiting.size(), 1U);
  cluster_.faults = [](const CarriedMessage& message) { return message.to == MemberId(2) ? 0 : 1; };
  consensus.host.fail(consensus.waiting.front().token, CK_NOT_LEADER, "deposed");
  consensus.waiting.clear();
  cluster_.runFor(5ms);
  const CarriedMessage late = carried("deposed");
  cluster_.faults = [](const CarriedMessage&) { return 1; };

  cluster_.start(2, 2);
  cluster_.lead(1, 1, 2);
  const auto fate = cluster_.propose(2, put("new"));
  cluster_.runFor(5ms);
  cluster_.deliver(late);
  cluster_.runFor(500ms);
  cluster_.commitAll();
  EXPECT_EQ(fateOf(fate), Fate::Applied);
  EXPECT_EQ(timesLogged("new"), 1U);
}

TEST_F(Writes, ARestartedLeaderDoesNotRefuseWhatItsFormerRunTook) {
  cluster_.commits = false;
  const auto fate = cluster_.propose(2, put("once"));
  cluster_.runFor(5ms);
  const CarriedMessage sent = carried("once");
  ASSERT_EQ(cluster_.node(1).consensus.object->waiting.size(), 1U);
  cluster_.start(1, 2);
  cluster_.lead(0, 1, 1);  // it first learns of the term in which it was the leader
  cluster_.deliver(sent);  // the transport repeats across the reconnect
  cluster_.runFor(100ms);
  ASSERT_FALSE(fate->has_value());
  cluster_.lead(3, 2);
  EXPECT_EQ(fateOf(fate), Fate::Unknown);
  EXPECT_TRUE(cluster_.node(3).consensus.object->waiting.empty()) << "it was sent a second time";
}

}  // namespace
}  // namespace clusterkit::test
