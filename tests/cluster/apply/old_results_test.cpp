// A service that has failed, or of which nobody knows, is not passing again before its check has a result.
#include <gmock/gmock.h>

#include "base/cluster_generation.hpp"
#include "cluster/apply/state_fixture.hpp"
#include "cluster/model/services.hpp"
#include "services/spec/no_result.hpp"

namespace clusterkit {
namespace {

// Node 2 has the service "kv" in its configuration, with a check that has passed.
class OldResults : public StateFixture {
 protected:
  void begin(FeatureLevel level = 2) {
    ASSERT_TRUE(run(CreateCluster{clusterFacts(), spec(1), level}).applied());
    ASSERT_TRUE(run(AddNode{spec(2), {}}).applied());
    ASSERT_TRUE(run(status(2, NodeStatus::Active)).applied());
    ServiceRecord service = fixedService("node-2", spec(2).services.at(0));
    service.checks.push_back(passed("service:kv"));
    ASSERT_TRUE(run(RegisterService{service}).applied());
    ASSERT_TRUE(passes());
  }
  static NodeSpec spec(int number, std::uint64_t boot = 1) {
    NodeSpec spec = nodeSpec(number, boot);
    spec.version = versionWithLevel("0.3.0", 2);
    if (number == 2) spec.services.push_back({"kv", "", "", 7000, {}, {}});
    return spec;
  }
  static NodeSpec withNewDirectory() {
    NodeSpec fresh = spec(2);
    fresh.member = MemberId(22);
    return fresh;
  }
  static ServiceCheck passed(const std::string& id) {
    ServiceCheck check;
    check.spec.id = id;
    check.spec.interval = 10s;
    check.status = CheckStatus::Passing;
    return check;
  }
  void recoverWith(std::uint64_t survivor) {
    const ClusterId from = state().facts->id;
    ASSERT_TRUE(
        run(RecoverCluster{from, nextGeneration(from, 1).value_or(from), MemberId(survivor)}).applied());
  }
  bool passes() const { return findInstances(state(), {"kv"}).at(0).status == CheckStatus::Passing; }
  void expectItWaitsForAResult() {
    for (const ServiceChange& change : eventsOf<ServiceChange>()) EXPECT_EQ(change.passing, Passing::No);
    EXPECT_FALSE(passes());
    EXPECT_EQ(findCheck(state(), "node-2", "service:kv")->output, kNoResultYet);
    EXPECT_TRUE(state().parkedServices.empty());
    run(SetCheckStatuses{"node-2", {{"service:kv", CheckStatus::Critical, "refused"}}});
    EXPECT_EQ(findCheck(state(), "node-2", "service:kv")->output, "refused");
  }
};

TEST_F(OldResults, ANewServiceWaitsForTheCheckThatItsNodeAnnounces) {
  NodeSpec checked = spec(2);
  checked.version = versionWithLevel("0.4.0", 3);
  checked.checkedServices = {"kv"};
  ASSERT_TRUE(run(CreateCluster{clusterFacts(), checked, 3}).applied());
  expectItWaitsForAResult();
}

TEST_F(OldResults, AnAnnouncedCheckChangesNothingBelowLevel3) {
  begin();
  NodeSpec checked = spec(2, 2);
  checked.checkedServices = {"kv"};
  ASSERT_TRUE(run(RejoinNode{checked, {}}).applied());
  EXPECT_EQ(node(2).spec, spec(2, 2));
  const LogIndex before = state().topologyIndex;
  ASSERT_TRUE(run(UpdateNode{checked}).applied());
  EXPECT_EQ(state().topologyIndex, before);
}

TEST_F(OldResults, DoNotCountWhenANodeThatWasDownHasRestarted) {
  begin();
  run(status(2, NodeStatus::Down));
  run(RejoinNode{spec(2, 2), {}});
  expectItWaitsForAResult();
}

TEST_F(OldResults, CountWhenTheNodeWasNeverDownOrHasNotRestarted) {
  begin();
  run(RejoinNode{spec(2, 2), {}});
  EXPECT_TRUE(passes());
  run(status(2, NodeStatus::Down));
  run(RejoinNode{spec(2, 2), {}});
  EXPECT_TRUE(passes());
}

TEST_F(OldResults, CountBelowFeatureLevel2) {
  begin(1);
  run(status(2, NodeStatus::Down));
  run(RejoinNode{spec(2, 2), {}});
  EXPECT_TRUE(passes());
}

TEST_F(OldResults, DoNotCountWhenADeregisteredServiceComesBack) {
  begin();
  run(DeregisterService{"node-2", "kv"});
  run(RejoinNode{spec(2, 2), {}});
  expectItWaitsForAResult();
}

TEST_F(OldResults, DoNotCountWhenTheNodeHasLostItsDataDirectory) {
  begin();
  run(status(2, NodeStatus::Down));
  ASSERT_TRUE(run(AddNode{withNewDirectory(), {}}).applied());
  expectItWaitsForAResult();
}

TEST_F(OldResults, DoNotCountAtTheSurvivorOfARecovery) {
  begin();
  recoverWith(2);
  expectItWaitsForAResult();
}

TEST_F(OldResults, DoNotCountAtANodeThatJoinsAfterARecovery) {
  begin();
  recoverWith(1);
  ASSERT_TRUE(run(AddNode{withNewDirectory(), {}}).applied());
  expectItWaitsForAResult();
}

TEST_F(OldResults, ACheckDoesNotComeBackWhenAnotherServiceHasItsId) {
  begin();
  run(DeregisterService{"node-2", "kv"});
  ServiceRecord other{
      .node = "node-2", .spec = {"web", "web", "", 80, {}, {}}, .checks = {passed("service:kv")}};
  ASSERT_TRUE(run(RegisterService{other}).applied());
  run(RejoinNode{spec(2, 2), {}});
  EXPECT_THAT(findService(state(), "node-2", "kv")->checks, testing::IsEmpty());
}

}  // namespace
}  // namespace clusterkit
