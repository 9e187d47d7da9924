// Copy and drop hooks with `handoff = safe`: which calls are made, and which of their results count.
#include "application/call_schedule.hpp"

#include <random>

#include "application/hooked_servers.hpp"

namespace clusterkit::test {
namespace {

TEST(CopyHooks, CountACopyOnlyIfItsSourceStayedInSync) {
  HookedServers cluster;
  cluster.starting(3);
  cluster.pass(3);
  const std::vector<HookCall> calls = cluster.begin(3);
  ASSERT_EQ(calls.size(), 12u);
  cluster.starting(2);
  cluster.pass(2);
  cluster.work(1s);
  EXPECT_THAT(cluster.begin(3), testing::IsEmpty()) << "calls for one partition must not overlap";
  for (const HookCall& call : calls) {
    cluster.finish(3, call);
    cluster.apply(ReportPartitionReady{call.partition, cluster.member(3), call.order});
    EXPECT_EQ(cluster.isInSync(3, call.partition), call.source == cluster.member(1));
  }
  EXPECT_THAT(cluster.begin(3), testing::Not(testing::IsEmpty()));
}

TEST(CopyHooks, MayTakeAnHour) {
  HookedServers cluster;
  cluster.add(4);
  cluster.must(StartStore{.member = cluster.member(4), .data = StoredData::Complete, .byHooks = true});
  cluster.run(2s);
  const std::vector<HookCall> calls = cluster.begin(4);
  ASSERT_FALSE(calls.empty());
  cluster.run(1h);
  for (const HookCall& call : calls) {
    cluster.finish(4, call);
    EXPECT_TRUE(cluster.isInSync(4, call.partition));
  }
}

TEST(CopyHooks, AreRepeatedAfterABackoffUnlessTheOrderIsOutdated) {
  HookedServers cluster;
  cluster.starting(3);
  cluster.pass(3);
  for (const std::uint32_t attempt : {1, 2}) {
    cluster.scheduleOf(3).finish(cluster.begin(3).at(0), "no space", {}, cluster.nowPair().steady);
    EXPECT_EQ(cluster.scheduleOf(3).nextWake(), cluster.nowPair().steady + attempt * 1s);
    EXPECT_EQ(cluster.scheduleOf(3).worst().attempts, attempt);
    cluster.run(attempt * 1s);
  }
  cluster.fail(3);
  EXPECT_EQ(cluster.scheduleOf(3).pending(), 0u);
}

TEST(CopyHooks, MoveTheOnlyCopyOfAServerInMaintenanceWhileItServes) {
  HookedServers cluster(1);
  cluster.write(1);
  cluster.offer(2, true);
  cluster.write(2);
  EXPECT_EQ(cluster.primariesOf(2), 4u);
  cluster.work(15s);
  EXPECT_EQ(cluster.copiesOf(2), 0u);
  for (std::uint32_t p = 0; p < cluster.kPartitions; ++p)
    EXPECT_THAT(cluster.data[cluster.map().primaryOf(PartitionId(p)).value][PartitionId(p)],
                testing::ElementsAre(1, 2));
}

TEST(CopyHooks, RunAfterARestartOfTheNodeIfTheServerDoesNotAnnounceItsStarts) {
  HookedServers cluster;
  cluster.restart(2);
  EXPECT_EQ(cluster.begin(2).size(), 12u);
}

TEST(CopyHooks, RunWhenTheServiceMovesToAnotherAddress) {
  HookedServers cluster;
  ServiceRecord service = *findService(cluster.state(), "node-2", "kv");
  service.spec.tags = {"new"};
  cluster.must(RegisterService{service});
  EXPECT_THAT(cluster.begin(2), testing::IsEmpty());
  service.spec.port = 6380;
  cluster.must(RegisterService{service});
  EXPECT_EQ(cluster.begin(2).size(), 12u);
}

TEST(CopyHooks, MustRunOnANodeBeforeClientsWriteToIt) {
  HookedServers cluster;
  cluster.join(4);
  cluster.work(3s);
  EXPECT_EQ(cluster.copiesOf(4), 0u);
  cluster.offer(4);
  cluster.pass(4);
  cluster.run(3s);
  cluster.write(1);
  EXPECT_THAT(cluster.data[4], testing::IsEmpty());
  const auto moving = cluster.state().handoffs.first();
  ASSERT_TRUE(moving);
  const PartitionId partition = moving->value.partition;
  const Epoch before = cluster.map().epochOf(partition);
  cluster.must(StartStore{.member = cluster.member(4), .data = StoredData::Complete, .byHooks = true});
  EXPECT_GT(cluster.map().epochOf(partition), before);
  EXPECT_EQ(writeOrder(cluster.state(), partition).back(), cluster.member(4));
}

TEST(DropHooks, RunOnceAndOnlyWhileOthersServe) {
  HookedServers cluster(1);
  cluster.add(4);
  cluster.work(3s);
  cluster.fail(4);
  cluster.work(8s);
  EXPECT_EQ(cluster.drops, 0u);
  cluster.pass(4);
  cluster.work(1s);
  EXPECT_EQ(cluster.drops, 3u);
  for (auto& [n, schedule] : cluster.schedules) schedule.reset(schedule.droppedUpTo());
  cluster.work(8s);
  EXPECT_EQ(cluster.drops, 3u);
}

TEST(DropHooks, DropNothingAfterARestoreUntilAllServersAreMerged) {
  for (std::uint32_t seed = 1; seed <= 12; ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937 random(seed);
    HookedServers cluster(1 + seed % 3);
    std::vector<ClusterState> backups;
    for (const int step : {4, 5, 6, 7}) {
      const MemberId some = cluster.member(2 + random() % 2);
      if (step < 6) cluster.add(static_cast<std::uint64_t>(step));
      cluster.apply(cluster.state().findNode(some)->status == NodeStatus::Active
                        ? CommandBody(DrainNode{some})
                        : UndrainNode{some});
      backups.push_back(cluster.state());
      cluster.work(250ms * (1 + random() % 30));
      cluster.write(step);
    }
    cluster.restoreFrom(backups[random() % backups.size()], true);
    for (const std::uint64_t n : {1, 2, 3, 4, 5}) {
      cluster.state().findNode(cluster.member(n)) == nullptr ? cluster.add(n) : cluster.pass(n);
      if (n > 1) cluster.restart(n), cluster.pass(n);
      cluster.work(250ms * (1 + random() % 60));
    }
    ASSERT_EQ(cluster.drops, 0u);
    cluster.must(GiveUpWaiting{PartitionId(0), true});
    cluster.work(15s);
    EXPECT_EQ(cluster.state().health.status, HealthStatus::Healthy);
    for (std::uint32_t p = 0; p < cluster.kPartitions; ++p)
      for (const MemberId owner : cluster.map().ownersOf(PartitionId(p)))
        ASSERT_THAT(cluster.data[owner.value][PartitionId(p)], testing::ElementsAre(4, 5, 6, 7));
  }
}

TEST(CopyHooks, MergeAllOwnersIfThePromotionAfterARestorePrecedesTheirStart) {
  HookedServers cluster;
  cluster.write(7);
  cluster.data.erase(1);
  cluster.restoreFrom(ClusterState(cluster.state()), true);
  cluster.pass(1);
  cluster.must(GiveUpWaiting{PartitionId(0), true});
  for (const std::uint64_t n : {2, 3}) cluster.restart(n), cluster.pass(n);
  cluster.work(15s);
  cluster.expectEverywhere({7});
}

TEST(DropHooks, KeepTheDataOfAServerThatMissedThePromotionAfterARestore) {
  HookedServers cluster(2);
  cluster.restoreFrom(ClusterState(cluster.state()), true);
  cluster.pass(1);
  cluster.pass(2);
  cluster.work(1s);
  cluster.must(GiveUpWaiting{PartitionId(0), true});
  cluster.must(DrainNode{cluster.member(3)});
  cluster.work(20s);
  ASSERT_EQ(cluster.copiesOf(3), 0u);
  cluster.restart(3);
  cluster.pass(3);
  cluster.must(StartStore{.member = cluster.member(3), .data = StoredData::Complete, .byHooks = true});
  EXPECT_EQ(cluster.scheduleOf(3).pending(), 0u);
}

}  // namespace
}  // namespace clusterkit::test
