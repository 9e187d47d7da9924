#include "cluster/serving/stall_causes.hpp"

#include <gtest/gtest.h>

namespace clusterkit {
namespace {

class StallCauses : public testing::Test {
 protected:
  Stall stall() const { return {true, evidence_.readsStalled, findStallCauses(evidence_)}; }
  std::string text() const {
    const auto nodeId = [](MemberId node) { return "n" + std::to_string(node.value); };
    return describeStall(stall(), {evidence_.self, evidence_.leader, nodeId, "etcd"});
  }

  const MemberId n1_{1}, n2_{2}, n3_{3};
  StallEvidence evidence_{n2_, n1_};
};

TEST_F(StallCauses, NameTheLinkOfAFollowerOnlyWhenNothingLocalExplainsIt) {
  EXPECT_EQ(text(), "writes wait for the link to the leader (node n1)");
  evidence_.catchesUp = true;
  EXPECT_EQ(text(), "writes wait for the node to catch up with the log");
  evidence_.slowDisks = {n3_, n2_};
  evidence_.readsStalled = true;
  EXPECT_EQ(text(), "linearizable reads and writes wait for the disk of node n2");
}

TEST_F(StallCauses, NameTheSamePeersAtTheLeaderAndAtItsFollowers) {
  evidence_.awaited = {n2_, n3_};
  evidence_.slowDisks = {n3_};
  evidence_.commitsWait = true;
  for (const MemberId node : {n1_, n2_}) {
    evidence_.self = node;
    EXPECT_EQ(text(), "writes wait for the link from the leader to node n2 and the disk of node n3");
  }
}

TEST_F(StallCauses, NameTheEngineUnlessAFollowerReadsFromIt) {
  evidence_.quorumOutside = true;
  EXPECT_EQ(text(), "writes wait for the link to the leader (node n1)");
  evidence_.readsStalled = true;
  EXPECT_EQ(text(), "linearizable reads and writes wait for etcd");
  evidence_.readsStalled = false;
  evidence_.self = n1_;
  evidence_.awaited = {n3_};
  EXPECT_EQ(text(), "writes wait for etcd");
}

TEST_F(StallCauses, NameTheElectionAndADiskThatMayHoldItUp) {
  evidence_.leader = {};
  evidence_.slowDisks = {n2_};
  EXPECT_EQ(text(), "writes wait for the election of a leader and the disk of node n2");
}

TEST_F(StallCauses, LeaveANodeServingWhenOnlyWritesWaitForSpace) {
  evidence_.self = n1_;
  evidence_.fullDisks = {n1_};
  EXPECT_EQ(text(), "writes wait for space on the disk of node n1");
  EXPECT_FALSE(stall().stopsServing());
  evidence_.readsStalled = true;
  EXPECT_TRUE(stall().stopsServing());
}

}  // namespace
}  // namespace clusterkit
