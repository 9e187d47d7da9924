// Tests who votes when some nodes have node.voter = false.
#include <gmock/gmock.h>

#include <random>

#include "cluster_sim.hpp"
#include "controller/members/operator_guards.hpp"

namespace clusterkit {
namespace {

using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;

// MixedCluster has the servers 1 to `servers`, followed by `hosts` non-voters. Node 1 leads.
struct MixedCluster : test::ClusterSim {
  explicit MixedCluster(std::uint64_t servers, std::uint64_t hosts = 0, bool quorumOutside = false)
      : ClusterSim(optionsFor(quorumOutside), servers) {
    for (std::uint64_t n = servers + 1; n <= servers + hosts; ++n) {
      NodeSpec host = spec(n);
      host.version = node(1).spec.version;
      host.declinesVote = true;
      apply(AddNode{host, {}});
    }
    run(seconds(3));
  }
  static test::ClusterSimOptions optionsFor(bool quorumOutside) {
    test::ClusterSimOptions options;
    options.quorumOutside = quorumOutside;
    return options;
  }

  void reload(std::uint64_t n, bool voter) {
    NodeSpec changed = node(n).spec;
    changed.declinesVote = !voter;
    EXPECT_TRUE(apply(UpdateNode{changed}).applied());
  }
  std::set<std::uint64_t> voting() const {
    std::set<std::uint64_t> numbers;
    for (const ConsensusMember& m : consensus.members)
      if (m.vote == Vote::Voter) numbers.insert(m.member.value);
    return numbers;
  }
  std::set<std::uint64_t> votingAtRest() {
    run(seconds(5));
    return voting();
  }
  ConsensusMember& inConsensus(std::uint64_t n) {
    return *std::ranges::find(consensus.members, member(n), &ConsensusMember::member);
  }
  VoterChange next() const { return nextVoterChange(consensus, state(), state().facts->maxVoters); }
  StopVerdict stopOf(std::uint64_t n) const {
    return judgeStop(node(n), consensus, state(), {[](const NodeRecord&) { return true; }});
  }
};

TEST(NonVoter, DoesNotCountForTheNumberOfVoters) {
  EXPECT_THAT(MixedCluster(3, 2).voting(), ElementsAre(1, 2, 3));
  EXPECT_THAT(MixedCluster(2, 3).voting(), ElementsAre(1));
}

TEST(NonVoter, DoesNotReplaceAFailedVoterUntilAReloadAllowsIt) {
  MixedCluster cluster(3, 1);
  cluster.kill(3);
  EXPECT_THAT(cluster.votingAtRest(), ElementsAre(1, 2, 3));
  cluster.reload(4, true);
  EXPECT_THAT(cluster.votingAtRest(), ElementsAre(1, 2, 4));
}

TEST(NonVoter, StaysOneWhenItReturnsFromAPartition) {
  MixedCluster cluster(4, 1);
  cluster.kill(5);
  ASSERT_TRUE(cluster.runUntil([&] { return cluster.node(5).status == NodeStatus::Down; }, seconds(10)));
  cluster.heal(5);
  ASSERT_TRUE(cluster.runUntil([&] { return cluster.node(5).status == NodeStatus::Active; }, seconds(10)));
  EXPECT_THAT(cluster.votingAtRest(), ElementsAre(1, 2, 3));
}

TEST(NonVoter, KeepsItsVoteWhenASingleVoterWouldBeLeft) {
  MixedCluster cluster(3);
  cluster.reload(3, false);
  EXPECT_THAT(cluster.votingAtRest(), ElementsAre(1, 2, 3));
  EXPECT_TRUE(cluster.stopOf(3).canStop);
  cluster.voterChanges.clear();
  cluster.join(4);
  EXPECT_THAT(cluster.votingAtRest(), ElementsAre(1, 2, 4));
  EXPECT_EQ(cluster.voterChanges.back().reason, "node node-3 has node.voter = false");
}

TEST(NonVoter, GivesUpItsVoteWhenTheOperatorAcceptsASingleVoter) {
  MixedCluster cluster(3);
  cluster.reload(3, false);
  EXPECT_EQ(nextVoterChange(cluster.consensus, cluster.state(), 1).kind, VoterChange::Kind::Demote);
}

TEST(NonVoter, StandsInForAServerThatIsDown) {
  MixedCluster cluster(5);
  cluster.kill(3);
  cluster.inConsensus(3).contact = Contact::Silent;
  cluster.reload(4, false);
  cluster.reload(5, false);
  EXPECT_FALSE(cluster.next()) << "node 3 is not marked down yet";
  cluster.controller.onConsensus(cluster.consensus);
  EXPECT_THAT(cluster.votingAtRest(), ElementsAre(1, 2, 4));
  cluster.restart(3);
  cluster.inConsensus(3).contact = Contact::Heard;
  cluster.controller.onConsensus(cluster.consensus);
  EXPECT_THAT(cluster.votingAtRest(), ElementsAre(1, 2, 3));
}

TEST(NonVoter, HandsTheLeadershipToAServerFirst) {
  MixedCluster cluster(5);
  cluster.reload(1, false);
  cluster.reload(2, false);
  EXPECT_EQ(cluster.next().kind, VoterChange::Kind::TransferLeadership);
  EXPECT_EQ(cluster.next().member, MemberId(3));
}

TEST(NonVoter, IsNoSuccessorForTheOnlyVoter) {
  MixedCluster cluster(1, 2);
  EXPECT_THAT(whyNotTransfer(MemberId(2), cluster.consensus, cluster.state()),
              HasSubstr("node.voter = false"));
  EXPECT_THAT(
      whyNotRemove(MemberId(1), RemoveNode::Consent::LoseLastCopies, cluster.consensus, cluster.state()),
      HasSubstr("add a node that may vote"));
  ASSERT_TRUE(cluster.apply(DrainNode{MemberId(1)}).applied());
  EXPECT_THAT(cluster.votingAtRest(), ElementsAre(1));
  EXPECT_TRUE(cluster.stopOf(1).permanent);
  EXPECT_THAT(cluster.stopOf(1).reason, HasSubstr("node.voter = false"));
}

TEST(NonVoter, MayLeadWhenTheQuorumIsOutside) {
  MixedCluster cluster(2, 1, true);
  cluster.reload(1, false);
  EXPECT_FALSE(cluster.next());
  EXPECT_THAT(successorsOf(cluster.consensus, cluster.state()), ElementsAre(MemberId(2), MemberId(3)));
}

TEST(NonVoter, IsNeverPromotedAndLeavesThreeVotersUnderRandomChanges) {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937_64 random(seed);
    const std::uint64_t nodes = 3 + random() % 5;
    MixedCluster cluster(nodes);
    for (int step = 0; step < 20; ++step) {
      const std::uint64_t n = 2 + random() % (nodes - 1);
      if (random() % 3 != 0)
        cluster.reload(n, random() % 3 == 0);
      else if (cluster.dead.empty())
        cluster.kill(n);
      else
        cluster.heal(cluster.dead.begin()->value);
      cluster.voterChanges.clear();
      EXPECT_GE(cluster.votingAtRest().size(), 3U);
      for (const VoterChange& change : cluster.voterChanges)
        EXPECT_FALSE(change.kind == VoterChange::Kind::Promote && cluster.node(change.member.value).nonVoter);
    }
    cluster.dead.clear();
    cluster.run(seconds(10));
    std::size_t servers = 0, keptVotes = 0;
    for (std::uint64_t n = 1; n <= nodes; ++n) servers += cluster.node(n).nonVoter ? 0 : 1;
    for (const std::uint64_t n : cluster.voting()) keptVotes += cluster.node(n).nonVoter ? 1 : 0;
    EXPECT_EQ(keptVotes, 3 - std::min<std::size_t>(servers, 3));
    EXPECT_EQ(cluster.voters(), servers >= 5 ? 5U : 3U);
  }
}

}  // namespace
}  // namespace clusterkit
