// On the way into the voters and out of them: scenarios 74 and 76.
#include <gtest/gtest.h>

#include <algorithm>

#include "support/sim_cluster.hpp"
#include "support/solo_node.hpp"

namespace clusterkit::raft::test {
namespace {

TEST(Learner, S074_IsPromotedOnlyWhenItIsCloseEnough) {
  SoloNode node(stateOf(A, configurationOf({A, B, C}, {D}), {}, {term(1), {}, {}}));
  node.lead({B});  // term 2, no-op at 2
  node.receive(B, term(2), AppendAccepted{at(2)});
  node.receive(D, term(2), AppendAccepted{at(2)});
  ASSERT_EQ(node.status().commitIndex, at(2));
  for (std::uint64_t i = 1; i <= 100; ++i) node.step(Propose{{bytes("x")}, Handle{i}});
  const LogIndex last = node.status().lastIndex;
  node.receive(B, term(2), AppendAccepted{last});
  const LogIndex close{last.value - testOptions().promotionLag};
  std::uint64_t call = 200;
  const auto promotes = [&] {
    node.step(ChangeMembers{PromoteLearner{D}, Handle{++call}});
    return node.outcome(Handle{call}) != OutcomeCode::Conflict;
  };
  EXPECT_FALSE(promotes()) << "it answers, and is 100 entries behind";
  node.receive(D, term(2), AppendAccepted{previous(close)});
  EXPECT_FALSE(promotes()) << "one too many is missing";
  EXPECT_FALSE(node.raft().configuration().isVoter(D));
  node.receive(D, term(2), AppendAccepted{close});
  EXPECT_TRUE(promotes());
  EXPECT_TRUE(node.raft().configuration().isVoter(D));
}

TEST(Learner, ManyGetLargeEntriesInTurnsWhileVotersGetThemAtOnce) {
  std::vector<MemberId> learners;
  for (std::uint64_t id = 100; id < 120; ++id) learners.emplace_back(id);
  SoloNode node(stateOf(A, configurationOf({A, B, C}, learners), {}, {term(1), {}, {}}));
  node.lead({B});  // term 2, no-op at 2
  for (const MemberId id : learners) node.receive(id, term(2), AppendAccepted{at(2)});
  for (const MemberId id : {B, C}) node.receive(id, term(2), AppendAccepted{at(2)});
  node.forget();
  const auto entriesFor = [&](MemberId id) {
    std::size_t entries = 0;
    for (const AppendRequest& append : node.all<AppendRequest>(id)) entries += append.entries.size();
    return entries;
  };
  const auto served = [&] { return std::ranges::count_if(learners, entriesFor); };
  const Bytes large = bytes(std::string(LearnerBudget::kMaxBytes / 2, 'x'));
  for (std::uint64_t call = 1; call <= 3; ++call) node.step(Propose{{large}, Handle{call}});
  EXPECT_EQ(entriesFor(B), 3u);
  EXPECT_EQ(entriesFor(C), 3u);
  EXPECT_EQ(served(), 2);
  for (int more = 1; more <= 18; ++more) {
    ASSERT_EQ(node.raft().nextDeadline(), node.now() + LearnerBudget::kPause);
    node.wait(LearnerBudget::kPause);
    EXPECT_EQ(served(), 2 + more);
  }
  for (int turn = 0; turn < 20; ++turn) node.wait(LearnerBudget::kPause);
  for (const MemberId id : learners) EXPECT_EQ(entriesFor(id), 3u);
}

TEST(Learner, ManyThatAreSlowGetOneAppendAtATimeAndFewHeartbeats) {
  std::vector<MemberId> learners;
  for (std::uint64_t id = 0; id < testOptions().maxInflightMessages; ++id) learners.emplace_back(100 + id);
  SoloNode node(stateOf(A, configurationOf({A, B, C}, learners), {}, {term(1), {}, {}}));
  node.lead({B});  // term 2, no-op at 2
  for (const MemberId id : learners) node.receive(id, term(2), AppendAccepted{at(2)});
  node.receive(B, term(2), AppendAccepted{at(2)});
  node.forget();
  const auto batchesFor = [&](MemberId id) {
    std::vector<std::size_t> sizes;
    for (const AppendRequest& append : node.all<AppendRequest>(id))
      if (!append.entries.empty()) sizes.push_back(append.entries.size());
    return sizes;
  };
  for (std::uint64_t call = 1; call <= 20; ++call) {
    node.step(Propose{{bytes("x")}, Handle{call}});
    node.receive(B, term(2), AppendAccepted{node.status().lastIndex});
    node.wait(testOptions().heartbeatInterval);
  }
  const MemberId slow = learners.back();
  EXPECT_EQ(batchesFor(B).size(), 20u);
  EXPECT_LT(2 * node.all<Heartbeat>(slow).size(), node.all<Heartbeat>(B).size());
  node.receive(slow, term(2), AppendAccepted{at(3)});
  EXPECT_EQ(batchesFor(slow), (std::vector<std::size_t>{1, 19}));
}

TEST(Learner, ThatRejectsAFullWindowGetsTheNextHeartbeat) {
  std::vector<MemberId> learners;
  for (std::uint64_t id = 0; id < testOptions().maxInflightMessages; ++id) learners.emplace_back(100 + id);
  SoloNode node(stateOf(A, configurationOf({A, B, C}, learners), {}, {term(1), {}, {}}));
  node.lead({B});  // term 2, no-op at 2
  const MemberId learner = learners.back();
  const auto reject = [&](std::uint64_t last) {
    AppendRejected rejection;
    rejection.prevIndex = at(last + 1);
    rejection.lastIndex = rejection.hintIndex = at(last);
    rejection.hintTerm = term(2);
    node.receive(learner, term(2), rejection);
  };
  node.receive(learner, term(2), AppendAccepted{at(2)});
  node.wait(testOptions().heartbeatInterval);  // All learners get this heartbeat, and not the next.
  for (std::uint64_t call = 1; call <= 3; ++call) node.step(Propose{{bytes("x")}, Handle{call}});
  reject(2);
  node.receive(learner, term(2), AppendAccepted{at(3)});
  reject(3);  // This one is too soon after the first to have an effect.
  node.forget();
  node.wait(testOptions().heartbeatInterval);
  EXPECT_EQ(node.all<Heartbeat>(learner).size(), 1u);
}

// Of two live nodes one votes. All that is acknowledged would be lost with its disk.
TEST(Learner, HasWhatASingleVoterCommitsForAsLongAsItAnswers) {
  SoloNode node(stateOf(A, configurationOf({A}, {D}), {}, {term(1), {}, {}}));
  node.lead({});  // term 2, no-op at 2
  node.receive(D, term(2), AppendAccepted{at(2)});
  node.step(Propose{{bytes("x")}, Handle{1}});
  EXPECT_EQ(node.status().commitIndex, at(2)) << "on one disk";
  node.receive(D, term(2), AppendAccepted{at(3)});
  EXPECT_EQ(node.status().commitIndex, at(3));
  node.step(Propose{{bytes("y")}, Handle{2}});
  node.wait(timeout / 2);
  EXPECT_EQ(node.status().commitIndex, at(3));
  node.wait(timeout);
  EXPECT_EQ(node.status().commitIndex, at(4)) << "it has been silent for too long";
}

TEST(Learner, WhoseDiskIsFullHoldsNothingUp) {
  SoloNode node(stateOf(A, configurationOf({A}, {D}), {}, {term(1), {}, {}}));
  node.lead({});
  node.receive(D, term(2), AppendAccepted{at(2)});
  for (std::uint64_t i = 1; i <= 2; ++i) {
    node.step(Propose{{bytes("x")}, Handle{i}});
    for (int beats = 0; i == 1 && beats < 8; ++beats) {
      node.wait(timeout / 4);
      node.receive(D, term(2), HeartbeatReply{});  // it lives
    }
    EXPECT_EQ(node.status().commitIndex, at(2 + i)) << "the next one does not wait again";
  }
}

TEST(Learner, HearsTheLeaderOftenEnoughAndLessOftenThanVoters) {
  SoloNode node(stateOf(A, configurationOf({A, B, C}, {D}), {}, {term(1), {}, {}}));
  node.lead({B});
  node.receive(D, term(2), AppendAccepted{node.status().lastIndex});
  node.forget();
  for (int beats = 0; beats < 24; ++beats) {
    node.wait(testOptions().heartbeatInterval);
    node.receive(B, term(2), HeartbeatReply{});
    node.receive(D, term(2), HeartbeatReply{});
  }
  const auto timeouts = static_cast<std::size_t>(24 * testOptions().heartbeatInterval / timeout);
  EXPECT_EQ(node.all<Heartbeat>(B).size(), 24);
  EXPECT_EQ(node.all<Heartbeat>(D).size(), timeouts + 1)
      << "it forgets the leader after two timeouts or more";
}

TEST(Learner, GetsAWholeTimeoutToRespondAfterItsPromotion) {
  SoloNode node(stateOf(A, configurationOf({A}, {D}), {}, {term(1), {}, {}}));
  node.lead({});
  node.receive(D, term(2), AppendAccepted{at(2)});
  for (int i = 0; i < 9; ++i) node.wait(timeout / 10);
  node.step(ChangeMembers{PromoteLearner{D}, Handle{1}});
  ASSERT_TRUE(node.raft().configuration().isVoter(D));
  for (int i = 0; i < 9; ++i) node.wait(timeout / 10);
  EXPECT_EQ(node.status().role, Role::Leader);
}

TEST(Learner, ManyMakeTheLeaderWaitLongerForAMajority) {
  for (const auto& [count, timeouts] : {std::pair{19u, 1}, {40u, 3}, {200u, 5}}) {
    std::vector<MemberId> learners;
    for (std::uint64_t id = 0; id < count; ++id) learners.emplace_back(100 + id);
    SoloNode node(stateOf(A, configurationOf({A, B, C}, learners), {}, {term(1), {}, {}}));
    node.lead({B});
    node.receive(B, term(2), AppendAccepted{at(2)});
    for (int i = 1; i < 10 * timeouts; ++i) node.wait(timeout / 10);
    EXPECT_EQ(node.status().role, Role::Leader) << count << " learners";
    node.wait(timeout / 5);
    EXPECT_NE(node.status().role, Role::Leader) << count << " learners";
  }
}

// So much is written that the learner, however quick, always lacks more than a few entries.
TEST(Learner, S074_IsPromotedUnderASteadyLoadWhenItHoldsWhatWasThereAnElectionTimeoutAgo) {
  SoloNode node(stateOf(A, configurationOf({A, B, C}, {D}), {}, {term(1), {}, {}}));
  node.lead({B});
  std::uint64_t call = 0;
  LogIndex before;
  const auto write = [&] {
    before = node.status().lastIndex;
    for (int i = 0; i < 100; ++i) node.step(Propose{{bytes("x")}, Handle{++call}});
    node.wait(timeout / 2);
    node.receive(B, term(2), AppendAccepted{node.status().lastIndex});
  };
  const auto promotes = [&] {
    node.step(ChangeMembers{PromoteLearner{D}, Handle{++call}});
    return node.outcome(Handle{call}) != OutcomeCode::Conflict;
  };
  for (int i = 0; i < 8; ++i) {
    write();
    node.receive(D, term(2), AppendAccepted{at(before.value / 4)});
    EXPECT_FALSE(promotes()) << "it falls behind more and more";
  }
  node.receive(D, term(2), AppendAccepted{before});
  EXPECT_TRUE(promotes()) << "it lacks 100 entries, all of them new";
}

// A member that has lost its vote and could not be told goes on asking, which moves nobody; once it knows, it
// asks no more.
TEST(Learner, S076_DemotedVoterDisturbsNobodyAndStopsCampaigningWhenItKnows) {
  SimCluster cluster(176, {A, B, C});
  cluster.elect(A);
  cluster.expectConverged();
  const Term before = cluster.highestTerm();
  cluster.isolate(C);
  ASSERT_EQ(cluster.await(cluster.change(A, DemoteVoter{C})), OutcomeCode::Ok);
  int asked = 0;
  cluster.network().seen = [&](const Message& m) {
    asked += m.from == C && std::holds_alternative<PreVoteRequest>(m.body) ? 1 : 0;
  };
  cluster.network().filter = [](const Message& m) {
    return m.to != C ||
           !(std::holds_alternative<AppendRequest>(m.body) || std::holds_alternative<SnapshotChunk>(m.body) ||
             std::holds_alternative<Heartbeat>(m.body));
  };
  cluster.heal();
  cluster.runFor(100 * timeout);
  EXPECT_GT(asked, 20) << "it takes itself for a voter";
  EXPECT_EQ(cluster.leader(), A);
  EXPECT_EQ(cluster.highestTerm(), before);

  cluster.network().filter = nullptr;
  cluster.expectConverged();
  ASSERT_EQ(cluster.node(C).status().role, Role::Learner);
  cluster.isolate(C);
  asked = 0;
  cluster.runFor(100 * timeout);
  EXPECT_EQ(asked, 0);
  EXPECT_EQ(cluster.node(C).status().role, Role::Learner);
}

// B knows of a promotion of D that was never committed, so it cannot win without D, whose log is newer; and C
// cannot win without B.
TEST(Learner, S076_CampaignsWhenNobodyElseCanWin) {
  SoloNode node(stateOf(D, configurationOf({A, B, C}, {D}), {8, 9}, {term(9), {}, {}}));  // ends in 3:9
  node.timeOut();
  EXPECT_FALSE(node.newest<PreVoteRequest>()) << "nobody needs it";
  node.receive(B, term(9), PreVoteRequest{at(4), term(8)});
  EXPECT_FALSE(node.newest<PreVoteReply>(B)->granted);
  node.timeOut();
  node.receive(B, term(9), PreVoteReply{term(10), true});
  EXPECT_EQ(node.status().role, Role::PreCandidate) << "its own vote does not count";
  node.receive(C, term(9), PreVoteReply{term(10), true});
  node.receive(B, term(10), VoteReply{true});
  node.receive(C, term(10), VoteReply{true});
  ASSERT_EQ(node.status().role, Role::Leader);
  node.receive(B, term(10), AppendAccepted{at(4)});
  node.receive(C, term(10), AppendAccepted{at(4)});
  EXPECT_EQ(node.status().role, Role::Learner) << "the voters have its log now, and one of them leads";
  EXPECT_TRUE(node.newest<TimeoutNow>());
  node.forget();
  node.wait(10s);
  EXPECT_FALSE(node.newest<PreVoteRequest>()) << "nor does it compete with them";
}

TEST(Learner, S076_IsNotNeededWhereALeaderIsHeard) {
  SoloNode node(stateOf(D, configurationOf({A, B, C}, {D}), {8, 9}, {term(9), {}, {}}));
  node.receive(B, term(9), PreVoteRequest{at(4), term(8)});
  node.receive(A, term(9), Heartbeat{});
  node.timeOut();
  EXPECT_FALSE(node.newest<PreVoteRequest>());
}

// With one voter the promotion would end the cluster.
TEST(Learner, S074_ThatHadCaughtUpAndDiedIsNotPromoted) {
  SimCluster cluster(374);
  cluster.bootstrap(A);
  cluster.awaitLeader();
  cluster.join(B);
  cluster.crash(B);
  cluster.runFor(2 * timeout);
  EXPECT_EQ(cluster.await(cluster.change(A, PromoteLearner{B}), 2s), OutcomeCode::Conflict);
  EXPECT_TRUE(cluster.commitSomething(5s)) << "one of two voters is no majority";
}

}  // namespace
}  // namespace clusterkit::raft::test
