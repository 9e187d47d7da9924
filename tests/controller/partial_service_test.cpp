// With rebalance.follow, the primaries go to the nodes that have the service when only some have it.
#include <gmock/gmock.h>

#include "cluster/model/services.hpp"
#include "cluster_sim.hpp"

namespace clusterkit {
namespace {

using std::chrono::minutes;
using test::milliseconds;
using test::seconds;
using testing::ElementsAre;

// Three nodes own all of 24 partitions, and follow a service that none of them has yet.
struct PartialServiceSim : test::ClusterSim {
  explicit PartialServiceSim(HandoffMode handoff = HandoffMode::Immediate)
      : ClusterSim({.partitions = 24, .rebalance = {}, .level = kNewestLevel}, 3) {
    SetRebalancePolicy follow{{.follow = "kv", .evenAfter = minutes(1)}};
    follow.policy.handoff = handoff;
    EXPECT_TRUE(apply(follow).applied());
    reportCopies();
    run(seconds(1));
  }

  void registerAt(std::uint64_t n, CheckStatus status) {
    ServiceRecord service;
    service.node = spec(n).id;
    service.spec.service = service.spec.id = "kv";
    ServiceCheck& check = service.checks.emplace_back();
    check.spec.id = "kv";
    check.status = status;
    EXPECT_TRUE(apply(RegisterService{service}).applied());
  }
  // A new check is critical until its first report.
  void startAt(std::uint64_t n) {
    registerAt(n, CheckStatus::Critical);
    run(seconds(1));
    EXPECT_TRUE(apply(SetCheckStatuses{spec(n).id, {{"kv", CheckStatus::Passing, ""}}}).applied());
    run(seconds(1));
  }
  void reportCopies() {
    const ClusterState seen = state();
    for (const auto& entry : seen.copies)
      for (const FillingOwner& copier : entry.value.filling)
        apply(ReportPartitionReady{entry.value.partition, copier.member, copier.order});
  }
  std::vector<std::size_t> primaries() const { return {primariesOf(1), primariesOf(2), primariesOf(3)}; }
  // `clusterkit check` calls the map uneven if a manual rebalance would move anything.
  void expectRest() {
    const Epoch epoch = map().epoch();
    run(minutes(2));
    Absences absences;
    absences.observe(state(), "kv", {});
    const auto nodes = placementNodes(state(), absences, FlapDamping(), Duration::max(), {});
    EXPECT_TRUE(planRebalance(map(), nodes, *findPlacementStrategy("balanced"), 3).empty());
    EXPECT_EQ(map().epoch(), epoch);
  }
};

TEST(PartialService, MovesNothingWhileItRunsNowhere) {
  PartialServiceSim sim;
  EXPECT_THAT(sim.primaries(), ElementsAre(8, 8, 8));
  sim.expectRest();
}

TEST(PartialService, GivesEachInstanceOfARolloutItsShareAtOnce) {
  for (const HandoffMode handoff : {HandoffMode::Immediate, HandoffMode::Acknowledged}) {
    PartialServiceSim sim(handoff);
    sim.startAt(1);
    EXPECT_THAT(sim.primaries(), ElementsAre(24, 0, 0));
    sim.startAt(2);
    EXPECT_THAT(sim.primaries(), ElementsAre(12, 12, 0));
    sim.expectRest();
    sim.registerAt(3, CheckStatus::Passing);
    sim.run(seconds(1));
    EXPECT_THAT(sim.primaries(), ElementsAre(8, 8, 8));
    sim.expectRest();
  }
}

TEST(PartialService, FailsOverToTheOtherInstanceAndReturnsAfterEvenAfter) {
  PartialServiceSim sim;
  sim.startAt(1);
  sim.startAt(2);
  ASSERT_TRUE(sim.apply(DeregisterService{"node-2", "kv"}).applied());
  const std::size_t before = sim.proposed<PromoteReplicas>();
  sim.run(milliseconds(50));
  EXPECT_THAT(sim.primaries(), ElementsAre(24, 0, 0));
  EXPECT_EQ(sim.proposed<PromoteReplicas>(), before + 1);
  sim.startAt(2);
  sim.run(seconds(50));
  EXPECT_THAT(sim.primaries(), ElementsAre(24, 0, 0));
  sim.run(seconds(15));
  EXPECT_THAT(sim.primaries(), ElementsAre(12, 12, 0));
  sim.kill(2);
  ASSERT_TRUE(sim.runUntil([&] { return sim.node(2).status == NodeStatus::Down; }, seconds(5)));
  EXPECT_THAT(sim.primaries(), ElementsAre(24, 0, 0));
}

TEST(PartialService, HandsOverToTheOtherInstanceInTheEntryOfARestartOrMaintenance) {
  for (const bool restarts : {true, false}) {
    PartialServiceSim sim;
    sim.startAt(1);
    sim.startAt(2);
    if (restarts) {
      sim.restart(2);
    } else {
      ServiceRecord service = *findService(sim.state(), "node-2", "kv");
      service.checks.emplace_back().spec.id = maintenanceCheckId("kv");
      ASSERT_TRUE(sim.apply(RegisterService{service}).applied());
    }
    EXPECT_THAT(sim.primaries(), ElementsAre(24, 0, 0)) << restarts;
  }
}

TEST(PartialService, GetsThePrimariesBackAtOnceWhenAllNodesHaveRestarted) {
  PartialServiceSim sim;
  sim.startAt(2);
  for (const std::uint64_t n : {3U, 2U}) sim.restart(n);
  sim.controller.onBecomeLeader(sim.state(), sim.consensus, std::nullopt, sim.nowPair());
  sim.run(milliseconds(100));
  EXPECT_THAT(sim.primaries(), ElementsAre(0, 24, 0));
  sim.expectRest();
}

TEST(PartialService, PrefersAnInstanceThatIsHeldBackOnlyToNodesWithoutTheService) {
  PartialServiceSim sim;
  ASSERT_TRUE(sim.apply(SetRebalancePolicy{{.follow = "kv", .evenAfter = seconds(1)}}).applied());
  sim.startAt(2);
  for (int failures = 0; failures < 5; ++failures) {
    sim.kill(2);
    sim.run(seconds(3));
    sim.restart(2);
    sim.run(milliseconds(100));
    EXPECT_THAT(sim.primaries(), ElementsAre(0, 24, 0)) << failures;
  }
  const Epoch epoch = sim.map().epoch();
  sim.run(seconds(5));
  EXPECT_EQ(sim.map().epoch(), epoch) << "a plan must not undo the promotion";
  ASSERT_TRUE(sim.apply(PinPrimary{PartitionId(5), "node-3"}).applied());
  sim.run(seconds(1));
  EXPECT_THAT(sim.primaries(), ElementsAre(0, 23, 1));
  sim.startAt(1);
  EXPECT_THAT(sim.primaries(), ElementsAre(23, 0, 1));
}

TEST(PartialService, WaitsUntilTheInstanceIsInSyncWithSafeHandoff) {
  PartialServiceSim sim(HandoffMode::Safe);
  sim.startAt(2);
  sim.run(minutes(2));
  EXPECT_EQ(sim.primariesOf(2), 0U);
  sim.reportCopies();
  sim.run(milliseconds(100));
  EXPECT_THAT(sim.primaries(), ElementsAre(0, 24, 0));
  sim.expectRest();
}

TEST(PartialService, WaitsForTheReportOfACopyWhoseHandoffTimedOut) {
  PartialServiceSim sim(HandoffMode::Acknowledged);
  sim.join(4);
  sim.run(minutes(30));
  ASSERT_FALSE(sim.state().rebalance);
  const std::size_t before = sim.primariesOf(4);
  ASSERT_LT(before, sim.copiesOf(4));
  sim.registerAt(4, CheckStatus::Passing);
  sim.run(seconds(5));
  EXPECT_EQ(sim.primariesOf(4), before);
  const ClusterState seen = sim.state();
  for (const auto& entry : seen.unproven)
    EXPECT_TRUE(sim.apply(ReportPartitionReady{entry.value.partition, sim.member(4), {}}).applied());
  sim.run(milliseconds(100));
  EXPECT_EQ(sim.primariesOf(4), sim.copiesOf(4));
}

TEST(PartialService, YieldsToAPinUntilThePinIsRemoved) {
  PartialServiceSim sim;
  sim.startAt(1);
  ASSERT_TRUE(sim.apply(PinPrimary{PartitionId(5), "node-3"}).applied());
  sim.run(seconds(1));
  EXPECT_THAT(sim.primaries(), ElementsAre(23, 0, 1));
  sim.expectRest();
  ASSERT_TRUE(sim.apply(PinPrimary{PartitionId(5), ""}).applied());
  sim.run(milliseconds(100));
  EXPECT_THAT(sim.primaries(), ElementsAre(24, 0, 0));
}

}  // namespace
}  // namespace clusterkit
