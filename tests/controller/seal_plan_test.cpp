// Tests who votes first in a new log after a change from an engine such as etcd.
#include "swap/seal_plan.hpp"

#include <gmock/gmock.h>

#include "cluster_sim.hpp"

namespace clusterkit {
namespace {

// Returns the first voters of the nodes 1 to `nodes`, of which `hosts` have node.voter = false. Node 1 leads.
std::set<std::uint64_t> firstVotersOf(std::uint64_t nodes, const std::set<std::uint64_t>& hosts) {
  test::ClusterSimOptions options;
  options.quorumOutside = true;
  test::ClusterSim cluster(options, nodes);
  Membership membership;
  membership.leader = cluster.node(1).spec.member;
  membership.quorumOutside = true;
  std::map<MemberId, LogStatus> reports;
  for (std::uint64_t n = 1; n <= nodes; ++n) {
    NodeSpec spec = cluster.node(n).spec;
    spec.declinesVote = hosts.contains(n);
    cluster.apply(UpdateNode{spec});
    membership.members.push_back({peerOf(spec), MemberKind::Learner});
    reports[spec.member] = {.boot = spec.boot, .log = 0, .plugin = "etcd", .prepared = "raft"};
  }
  std::set<std::uint64_t> voters;
  for (const SwapMember& member :
       planSeal(cluster.state(), membership, reports).seal.value_or(SealLog{}).members)
    if (member.votes) voters.insert(member.member.value);
  return voters;
}

TEST(SealPlan, GivesANonVoterAVoteOnlyIfNobodyElseCanHaveOne) {
  EXPECT_THAT(firstVotersOf(5, {}), testing::ElementsAre(1, 2, 3, 4, 5));
  EXPECT_THAT(firstVotersOf(5, {2, 4}), testing::ElementsAre(1, 3, 5));
  EXPECT_THAT(firstVotersOf(5, {1, 3}), testing::ElementsAre(2, 4, 5));
  EXPECT_THAT(firstVotersOf(3, {1, 2}), testing::ElementsAre(3));
  EXPECT_THAT(firstVotersOf(2, {1, 2}), testing::ElementsAre(1));
}

}  // namespace
}  // namespace clusterkit
