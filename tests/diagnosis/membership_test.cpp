// Tests the advice on nodes that are down, and the warnings of standing risks.
#include <gmock/gmock.h>

#include "diagnosis/membership_check.hpp"
#include "diagnosis/report.hpp"

namespace clusterkit::diagnosis {
namespace {

using testing::HasSubstr;

// Has one node for each letter, which names its zone. The first three vote, and own all partitions.
ClusterResponse clusterInZones(const std::string& zones) {
  ClusterResponse cluster;
  cluster.leader = "n1";
  cluster.voters = {"n1", "n2", "n3"};
  cluster.owners = {{"n1", "n2", "n3"}};
  for (const char zone : zones) {
    NodeResponse& node = cluster.nodes.emplace_back();
    node.id = "n" + std::to_string(cluster.nodes.size());
    node.status = "active";
    node.zone = zone;
  }
  return cluster;
}

TEST(DownNodeAdvice, NamesRemoveOnlyForANodeWithoutCopiesOrAVote) {
  ClusterResponse cluster = clusterInZones("aaaa");
  cluster.nodes[2].status = cluster.nodes[3].status = "down";
  EXPECT_THAT(downNodeFindings(cluster),
              testing::ElementsAre(HasSubstr("aside"), HasSubstr("clusterkit remove n4")));
}

TEST(DownNodeAdvice, KeepsTheDataWhenItMayBeTheLastCopy) {
  for (const bool hasLeader : {false, true}) {
    ClusterResponse cluster = clusterInZones("aaaa");
    cluster.nodes[2].status = cluster.nodes[3].status = "down";
    cluster.leader = hasLeader ? "n1" : "";
    cluster.offline = hasLeader ? 1 : 0;
    EXPECT_THAT(downNodeFindings(cluster),
                testing::ElementsAre(HasSubstr("keep its data"), HasSubstr("keep its data")));
  }
}

TEST(NonVoterAdvice, NamesWhatLetsTheClusterSpareTheVote) {
  ClusterResponse cluster = clusterInZones("aaaa");
  cluster.nodes[3].declinesVote = true;
  EXPECT_EQ(nonVoterWarning(cluster), "");
  cluster.nodes[2].declinesVote = true;
  EXPECT_THAT(nonVoterWarning(cluster), HasSubstr("add a node that may vote, or accept a single voter"));
  cluster.nodes[3].declinesVote = false;
  cluster.nodes[3].status = "down";
  EXPECT_THAT(nonVoterWarning(cluster), HasSubstr("bring back or replace n4"));
}

TEST(NonVoterAdvice, SaysThatTheDrainOfTheLastVoterCannotFinish) {
  ClusterResponse cluster = clusterInZones("aa");
  cluster.voters = {"n1"};
  cluster.nodes[0].status = "draining";
  EXPECT_EQ(lastVoterWarning(cluster), "");
  cluster.nodes[1].declinesVote = true;
  EXPECT_THAT(lastVoterWarning(cluster), HasSubstr("the drain of n1 cannot finish"));
}

TEST(LeaderAdvice, NamesTheSeedsFirstForANodeThatHasNotJoined) {
  ClusterResponse cluster;
  cluster.nodes.emplace_back().id = "n1";
  EXPECT_THAT(diagnose(cluster).front().findings,
              testing::ElementsAre(HasSubstr("refused: if this node is new, check that cluster.seeds")));
}

TEST(StandingRisks, WarnWhenOneOfSeveralZonesHasMostVoters) {
  EXPECT_THAT(voterZoneWarning(clusterInZones("aba")), HasSubstr("zone a has 2 of 3 voters"));
  EXPECT_THAT(voterZoneWarning(clusterInZones("aaab")), HasSubstr("zone a has 3 of 3 voters"));
  EXPECT_EQ(voterZoneWarning(clusterInZones("abca")), "");
  EXPECT_EQ(voterZoneWarning(clusterInZones("aaa")), "");
}

TEST(StandingRisks, DoNotFailTheCheck) {
  ClusterResponse cluster = clusterInZones("aba");
  cluster.nodes[1].staleSeeds = true;
  const std::vector<Subject> subjects = diagnose(cluster);
  EXPECT_THAT(subjects.at(0).warnings, testing::ElementsAre(HasSubstr("no seed of n2")));
  EXPECT_THAT(subjects.at(2).warnings, testing::ElementsAre(HasSubstr("zone a")));
  JsonText json;
  writeSubjects(json.beginObject(), subjects);
  EXPECT_THAT(json.endObject().take(), HasSubstr("answer; warning: no seed of n2"));
  EXPECT_TRUE(isHealthy(subjects));
}

}  // namespace
}  // namespace clusterkit::diagnosis
