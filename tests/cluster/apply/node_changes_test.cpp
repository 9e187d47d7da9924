// Tests what feature level 7 adds to a node's announcements: node.voter, and events for a new address.
#include <gmock/gmock.h>

#include "cluster/apply/state_fixture.hpp"

namespace clusterkit {
namespace {

class NodeChanges : public StateFixture {
 protected:
  static NodeSpec specOf(int number, std::uint64_t boot = 1, bool declinesVote = false) {
    NodeSpec spec = nodeSpec(number, boot);
    spec.version = versionWithLevel("0.8.0", 7);
    spec.declinesVote = declinesVote;
    return spec;
  }
  void bootstrapAt(FeatureLevel level) {
    ASSERT_TRUE(run(CreateCluster{clusterFacts(), specOf(1), level}).applied());
  }
  // Returns node 2, which has declared and registered instances, with and without an address of their own.
  NodeSpec joinWithServices() {
    NodeSpec spec = specOf(2);
    spec.services = {{"declared", "", "", 80, {}, {}}, {"pinned", "", "10.1.1.1", 80, {}, {}}};
    EXPECT_TRUE(run(AddNode{spec, {}}).applied());
    for (const ServiceSpec& service :
         {ServiceSpec{"registered", "a", "", 80, {}, {}}, ServiceSpec{"remote", "b", "10.1.1.1", 80, {}, {}}})
      EXPECT_TRUE(run(RegisterService{{.node = spec.id, .spec = service}}).applied());
    return spec;
  }
  std::vector<std::string> restartAt(NodeSpec& spec, const std::string& address) {
    ++spec.boot;
    spec.httpAddress = address;
    EXPECT_TRUE(run(RejoinNode{spec, {}}).applied());
    std::vector<std::string> changes;
    for (const ServiceChange& change : eventsOf<ServiceChange>())
      changes.push_back(change.spec.service + " " + std::string(toString(change.kind)));
    return changes;
  }
};

TEST_F(NodeChanges, RecordANonVoterAtAJoinAReloadAndARestart) {
  bootstrapAt(7);
  run(AddNode{specOf(2, 1, true), {}});
  EXPECT_TRUE(node(2).nonVoter);
  EXPECT_FALSE(node(2).spec.declinesVote) << "the stored record has nonVoter instead";
  run(UpdateNode{specOf(2, 1, false)});
  EXPECT_FALSE(node(2).nonVoter);
  EXPECT_THAT(eventTypes(), testing::ElementsAre("admin_action"));
  run(RejoinNode{specOf(2, 2, true), {}});
  EXPECT_TRUE(node(2).nonVoter);
  run(RejoinNode{specOf(2, 3, false), {}});
  EXPECT_FALSE(node(2).nonVoter);
}

TEST_F(NodeChanges, RecordANonVoterOnlyFromLevel7) {
  bootstrapAt(6);
  ASSERT_TRUE(run(AddNode{specOf(2, 2, true), {}}).applied());
  ASSERT_TRUE(run(UpdateNode{specOf(2, 2, true)}).applied());
  EXPECT_EQ(run(SetNonVoter{MemberId(2), 2, true}).code, OutcomeCode::UpgradeNeeded);
  EXPECT_EQ(node(2).spec, specOf(2, 2));
  EXPECT_FALSE(node(2).nonVoter);
  ASSERT_TRUE(run(RaiseLevel{7}).applied());
  EXPECT_EQ(run(SetNonVoter{MemberId(2), 1, true}).code, OutcomeCode::StaleNode);
  EXPECT_TRUE(run(SetNonVoter{MemberId(2), 2, true}).applied());
  EXPECT_TRUE(node(2).nonVoter);
}

TEST_F(NodeChanges, EmitOneUpdateForEachInstanceThatFollowsANewHost) {
  bootstrapAt(7);
  NodeSpec spec = joinWithServices();
  const auto both = testing::UnorderedElementsAre("declared updated", "registered updated");
  EXPECT_THAT(restartAt(spec, "10.0.0.22:8080"), both);
  EXPECT_THAT(restartAt(spec, "10.0.0.22:8081"), testing::IsEmpty());
  spec.services.front().port = 81;
  EXPECT_THAT(restartAt(spec, "[fd00::2]:8080"), both);
  spec.services.push_back({"new", "", "", 80, {}, {}});
  EXPECT_THAT(restartAt(spec, "[fd00::3]:8080"),
              testing::UnorderedElementsAre("declared updated", "registered updated", "new registered"));
}

TEST_F(NodeChanges, EmitNoUpdateForANewHostBelowLevel7) {
  bootstrapAt(6);
  NodeSpec spec = joinWithServices();
  EXPECT_THAT(restartAt(spec, "10.0.0.22:8080"), testing::IsEmpty());
}

}  // namespace
}  // namespace clusterkit
