// The events and the health of a cluster without `handoff = safe` follow the application.
#include "application/followed_cluster.hpp"
#include "cluster/codec/event_json.hpp"
#include "explain/situation_fixture.hpp"

namespace clusterkit::test {
namespace {

class FollowedService : public testing::TestWithParam<HandoffMode> {
 protected:
  FollowedCluster cluster_{GetParam()};
};
INSTANTIATE_TEST_SUITE_P(Modes, FollowedService,
                         testing::Values(HandoffMode::Immediate, HandoffMode::Acknowledged));

TEST_P(FollowedService, GetsOrdersToCopyWhenItPassesAgain) {
  cluster_.fail(2);
  cluster_.run(1s);
  EXPECT_EQ(cluster_.ordersTo(2), 0u);
  cluster_.pass(2);
  EXPECT_EQ(cluster_.ordersTo(2), 12u);
}

TEST_P(FollowedService, GetsOrdersOnlyOnceItPassesAfterAnAnnouncedStart) {
  cluster_.starting(2);
  EXPECT_EQ(cluster_.ordersTo(2), 0u);
  cluster_.pass(2);
  EXPECT_EQ(cluster_.ordersTo(2), 12u);
  EXPECT_EQ(cluster_.primariesOf(2), 0u);
}

TEST(FailedService, IsExplainedInEveryMode) {
  for (const HandoffMode mode : {HandoffMode::Immediate, HandoffMode::Acknowledged, HandoffMode::Safe}) {
    FollowedCluster cluster(mode);
    cluster.fail(2);
    EXPECT_THAT(explainNode(situationIn(cluster), cluster.node(2)).waiting.at(0).what,
                testing::HasSubstr("service kv fails a check"));
  }
}

TEST_P(FollowedService, RefusesTheAnnouncementOfAMisspelledName) {
  EXPECT_EQ(cluster_.apply(AnnounceStart{"node-2", "vk", "vk"}).code, OutcomeCode::NotFound);
}

TEST_P(FollowedService, GetsOrdersAtARestartOfItsNodeUnlessItAnnouncesItsStarts) {
  cluster_.restart(2);
  EXPECT_EQ(cluster_.ordersTo(2), 12u);
  cluster_.starting(3);
  cluster_.pass(3);
  cluster_.run(1s);
  cluster_.events.clear();
  cluster_.stopCleanly(3);
  cluster_.run(3s);
  cluster_.restart(3);
  cluster_.run(20s);
  EXPECT_EQ(cluster_.eventsOf<PartitionChange>(), 0u);
  cluster_.stopCleanly(3);
  cluster_.run(7s);
  EXPECT_EQ(cluster_.node(3).status, NodeStatus::Down);
}

TEST_P(FollowedService, IsNoSourceWhileItFailsUnlessItHasTheOnlyCopy) {
  for (const std::uint32_t copies : {1, 2}) {
    FollowedCluster cluster(GetParam(), copies);
    cluster.fail(3);
    cluster.run(15s);
    EXPECT_GT(cluster.ordersTo(1) + cluster.ordersTo(2), 0u);
    EXPECT_EQ(cluster.ordersFrom(3) > 0, copies == 1);
  }
}

TEST_P(FollowedService, CountsAsFailedWhenDeregisteredButNotWhereItNeverWas) {
  cluster_.must(DeregisterService{"node-2", "kv"});
  cluster_.join(4);
  cluster_.run(3s);
  EXPECT_EQ(cluster_.primariesOf(2), 0u);
  EXPECT_EQ(cluster_.state().findNode("node-4")->application, ApplicationStatus::None);
  EXPECT_EQ(cluster_.ordersTo(4) > 0, GetParam() != HandoffMode::Immediate);
}

TEST_P(FollowedService, MakesPartitionsOfflineWhenItFailsOnAllOwners) {
  cluster_.fail(1);
  EXPECT_EQ(cluster_.state().health.status, HealthStatus::Degraded);
  cluster_.fail(2);
  cluster_.fail(3);
  EXPECT_EQ(cluster_.all<ClusterHealthChange>().back().partitionsOffline, 12u);
  cluster_.must(SetRebalancePolicy{{.handoff = GetParam()}});
  EXPECT_EQ(cluster_.state().health.status, HealthStatus::Healthy);
}

TEST_P(FollowedService, LosesItsPrimariesInTheEntryThatBeginsItsMaintenance) {
  cluster_.offer(2, true);
  EXPECT_EQ(cluster_.primariesOf(2), 0u);
  cluster_.offer(2);
  EXPECT_EQ(cluster_.ordersTo(2), 12u);
}

TEST_P(FollowedService, ChangesNoHealthUntilTheUpgradeIsFinished) {
  FollowedCluster cluster(GetParam(), 3, 3);
  for (const std::uint64_t n : {1, 2, 3}) {
    cluster.fail(n);
    NodeSpec upgraded = cluster.node(n).spec;
    upgraded.version = versionWithLevel("0.5.0", 4);
    cluster.must(UpdateNode{upgraded});
  }
  EXPECT_EQ(cluster.state().health.partitionsOffline, 0u);
  cluster.must(RaiseLevel{4});
  EXPECT_EQ(cluster.state().health.partitionsOffline, 12u);
}

TEST(PlannedStop, KeepsANodeDrainingWhileAWorkingHookIsBehind) {
  FollowedCluster cluster(HandoffMode::Immediate, 1);
  cluster.controller.onSinkPace({.behind = AwaitedSink()});
  cluster.must(DrainNode{cluster.member(3)});
  cluster.run(20s);
  EXPECT_EQ(cluster.copiesOf(3), 0u);
  EXPECT_EQ(cluster.node(3).status, NodeStatus::Draining);
  cluster.controller.onSinkPace({});
  cluster.run(1s);
  EXPECT_EQ(cluster.node(3).status, NodeStatus::Left);
}

TEST(PlannedStop, AwaitsARestartOnlyWhileTheServerRuns) {
  struct Stop {
    bool isClean = false, stopsServer = false;
  };
  const auto timeUntilDown = [](Stop stop) {
    const auto [isClean, stopsServer] = stop;
    FollowedCluster cluster(HandoffMode::Immediate);
    cluster.starting(2);
    cluster.pass(2);
    if (!isClean) cluster.run(100ms);  // Both processes then end at the same time between two probes.
    isClean ? cluster.stopCleanly(2) : cluster.kill(2);
    if (stopsServer) cluster.controller.onServersStopped({cluster.member(2)});
    auto time = isClean ? 100ms : 0ms;
    for (; time < 10s && cluster.node(2).status != NodeStatus::Down; time += 50ms) cluster.run(50ms);
    return time.count();
  };
  EXPECT_LT(timeUntilDown({.isClean = true, .stopsServer = true}), timeUntilDown({.stopsServer = true}));
  EXPECT_GT(timeUntilDown({.isClean = true}), 4000);
}

TEST(SafeHandoff, IsExplainedByTheMissingHookFirst) {
  const FollowedCluster cluster(HandoffMode::Safe);
  const auto waiting = explainPartition(situationIn(cluster), PartitionId(0)).waiting;
  EXPECT_THAT(waiting.at(0).what, testing::HasSubstr("no copy hook"));
  EXPECT_EQ(waiting.at(1).remedy, "");
}

TEST(PlannedStop, HandsThePrimariesOverAndIsDistinguishedFromACrash) {
  FollowedCluster cluster(HandoffMode::Immediate);
  cluster.must(SetRebalancePolicy{});
  const auto cleanStops = [&] {
    return std::ranges::count_if(cluster.events, [](const auto& event) {
      return eventJson(*event).find(R"("clean_stop":true)") != std::string::npos;
    });
  };
  cluster.stopCleanly(2);
  EXPECT_EQ(cluster.primariesOf(2), 0u);
  EXPECT_EQ(cluster.ordersFrom(2), 0u);
  cluster.run(3s);
  EXPECT_EQ(cluster.all<NodeLeave>().at(0).partitionsOwned.size(), 4u);
  const AnnounceStop late{cluster.member(2), cluster.node(2).spec.boot};
  cluster.restart(2);
  EXPECT_EQ(cleanStops(), 2);
  EXPECT_EQ(cluster.apply(late).code, OutcomeCode::StaleNode);
  cluster.kill(2);
  cluster.run(3s);
  EXPECT_EQ(cluster.eventsOf<NodeLeave>(), 2u);
  EXPECT_EQ(cleanStops(), 2);
}

}  // namespace
}  // namespace clusterkit::test
