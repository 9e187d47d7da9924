// Connections that close, stall, are slow, or lose large messages.
#include <gtest/gtest.h>

#include "adaptive_timeout.hpp"
#include "support/sim_cluster.hpp"
#include "support/solo_node.hpp"

namespace clusterkit::raft::test {
namespace {

MemberId convergedLeader(SimCluster& cluster, std::uint64_t seed) {
  const MemberId leader = cluster.awaitLeader();
  cluster.expectConverged();
  cluster.runFor(100ms + 1ms * seed);
  return leader;
}

bool carriesEntries(const Message& message) {
  const auto* append = std::get_if<AppendRequest>(&message.body);
  return append != nullptr && std::any_of(append->entries.begin(), append->entries.end(),
                                          [](const Entry& e) { return e.isCommand(); });
}

TEST(BadLink, CrashedLeaderIsReplacedInOneTermAfterOneMissedHeartbeat) {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    SimCluster cluster(seed, {A, B, C});
    cluster.network().minDelay = cluster.network().maxDelay = 1ms;  // A connection keeps the order.
    const MemberId leader = convergedLeader(cluster, seed);
    const Term before = cluster.highestTerm();
    if (seed % 2 == 0) {  // Only one follower has the last entry.
      cluster.network().cut(leader, cluster.followers().at(seed / 2 % 2));
      EXPECT_EQ(cluster.await(cluster.propose(leader, "x")), OutcomeCode::Ok);
    }
    cluster.crash(leader);
    for (const MemberId id : cluster.upMembers()) cluster.step(id, PeerDown{leader});
    EXPECT_TRUE(cluster.awaitLeader(120ms)) << seed;
    EXPECT_EQ(cluster.highestTerm(), next(before)) << seed;
  }
}

TEST(BadLink, SplitVoteAfterACrashIsRepeatedWithinAHeartbeat) {
  for (const bool allHaveVoted : {false, true}) {
    SoloNode node(stateOf(A, configurationOf({A, B, C, D, E}), {}, HardState{term(5), {}, {}}));
    node.receive(E, term(5), Heartbeat{});
    node.step(PeerDown{E});
    node.timeOut();
    for (const MemberId voter : {B, C}) node.receive(voter, term(5), PreVoteReply{term(6), true});
    node.receive(B, term(6), VoteReply{true});
    node.receive(C, term(6), VoteReply{false});
    if (allHaveVoted) node.receive(D, term(6), VoteReply{false});
    node.forget();
    node.wait(testOptions().heartbeatInterval);
    EXPECT_EQ(!node.all<PreVoteRequest>().empty(), allHaveVoted);
  }
}

TEST(BadLink, FollowerWhoseOwnConnectionBreaksDoesNotDeposeTheLeader) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    SimCluster cluster(seed, {A, B, C});
    const MemberId leader = convergedLeader(cluster, seed);
    const MemberId follower = cluster.followers().front();
    const Term before = cluster.highestTerm();
    cluster.network().cut(leader, follower);
    cluster.step(follower, PeerDown{leader});
    cluster.runFor(2s);
    EXPECT_EQ(cluster.highestTerm(), before) << seed;
    EXPECT_EQ(cluster.leader(), leader) << seed;
  }
}

TEST(BadLink, ResetOfAllConnectionsDoesNotDeposeALeaderWhoseHeartbeatsArrive) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    SimCluster cluster(seed, {A, B, C});
    const MemberId leader = convergedLeader(cluster, seed);
    const Term before = cluster.highestTerm();
    for (const MemberId id : cluster.followers()) cluster.step(id, PeerDown{leader});
    cluster.runFor(2s);
    EXPECT_EQ(cluster.highestTerm(), before) << seed;
  }
}

TEST(BadLink, ElectionSucceedsWhenARoundTripIsLongerThanTheTimeout) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    SimCluster cluster(seed, {A, B, C});
    cluster.network().minDelay = cluster.network().maxDelay = 400ms;
    const MemberId leader = cluster.awaitLeader(30s);
    const Term elected = cluster.highestTerm();
    cluster.runFor(15s);
    EXPECT_EQ(cluster.leader(), leader) << seed;
    EXPECT_EQ(cluster.highestTerm(), elected) << seed;
  }
}

TEST(BadLink, LeaderSurvivesLongStallsAfterShortOnesAndIsReplacedQuicklyOnceTheNetworkIsCalm) {
  SimCluster cluster(1, {A, B, C});
  const MemberId leader = convergedLeader(cluster, 1);
  const Term before = cluster.highestTerm();
  for (const Duration stall : {Duration(200ms), Duration(600ms), Duration(1200ms)}) {
    cluster.isolate(leader);
    cluster.runFor(stall);
    cluster.heal();
    cluster.runFor(1s);
  }
  EXPECT_EQ(cluster.highestTerm(), before);
  cluster.runFor(10s);
  cluster.crash(leader);
  EXPECT_TRUE(cluster.awaitLeader(2 * timeout + 50ms));
}

TEST(BadLink, LeaderWhoseOwnLinksBecomeSlowIsNotElectedAgain) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    SimCluster cluster(seed, {A, B, C});
    const MemberId slow = convergedLeader(cluster, seed);
    cluster.network().extraDelay[slow] = 200ms;
    cluster.runFor(1s);
    EXPECT_TRUE(cluster.leader()) << seed;
    cluster.runFor(5s);
    EXPECT_NE(cluster.leader(), slow) << seed;
  }
}

TEST(BadLink, TransferDoesNotWaitForEntriesThatAreLost) {
  SimCluster cluster(2, {A, B, C});
  const MemberId leader = convergedLeader(cluster, 2), target = leader == C ? B : C;
  cluster.network().filter = [&](const Message& m) { return m.from != leader || !carriesEntries(m); };
  EXPECT_FALSE(cluster.commitSomething(1s));
  EXPECT_EQ(cluster.await(cluster.transfer(leader, target)), OutcomeCode::Ok);
  EXPECT_EQ(cluster.leader(), target);
  EXPECT_EQ(cluster.node(leader).alarms(), std::vector{Alarm::AppendsLost});
}

TEST(BadLink, TransferDoesNotBlameTheNetworkWhenAllNodesStop) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    SimCluster cluster(seed, {A, B, C});
    const MemberId leader = convergedLeader(cluster, seed);
    cluster.network().filter = [](const Message& m) { return !carriesEntries(m); };
    cluster.propose(leader, "stopping");
    cluster.transfer(leader, MemberId{});
    cluster.runFor(100ms);
    for (const MemberId follower : cluster.followers()) cluster.crash(follower);
    cluster.runFor(2s);
    EXPECT_TRUE(cluster.node(leader).alarms().empty()) << seed;
  }
}

TEST(BadLink, ReadThatWaitsBehindAnotherSucceedsWhenOneRoundTripFitsTheTimeout) {
  SoloNode node(stateOf(A, configurationOf({A, B, C}), {}, HardState{term(5), {}, {}}));
  node.receive(B, term(5), Heartbeat{});
  for (const std::uint64_t read : {1, 2}) node.step(Barrier{Handle{read}});
  for (const std::uint64_t read : {1, 2}) {
    for (Duration waited{}; waited < testOptions().readTimeout * 9 / 10; waited += 50ms) {
      node.wait(50ms);
      node.receive(B, term(5), Heartbeat{});
    }
    node.receive(B, term(5), ReadIndexReply{node.newest<ReadIndexRequest>(B)->id, true, {}});
    EXPECT_EQ(node.outcome(Handle{read}), OutcomeCode::Ok) << read;
  }
}

TEST(AdaptiveTimeout, IgnoresNormalGapsAndOutages) {
  AdaptiveTimeout adaptive(testOptions());
  const MonotonicTime now(1s);
  adaptive.noteGap(now, 100ms);
  adaptive.noteGap(now, 10s);
  EXPECT_EQ(adaptive.at(now), timeout);
}

TEST(AdaptiveTimeout, DoublesWithEachFailedElectionUpToItsLimit) {
  AdaptiveTimeout adaptive(testOptions());
  const MonotonicTime now(1s);
  for (const int factor : {2, 4, 5, 5}) {
    adaptive.noteFailedElection(now);
    EXPECT_EQ(adaptive.at(now), factor * timeout);
  }
  EXPECT_EQ(adaptive.at(now + 30 * timeout), timeout);
}

}  // namespace
}  // namespace clusterkit::raft::test
