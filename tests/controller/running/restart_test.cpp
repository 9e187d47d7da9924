// Tests the stop and the restart of a node in a simulated cluster.
#include <gtest/gtest.h>

#include "simulation/cluster.hpp"
#include "simulation/gray/gray_plan.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

TEST(LongLog, IsAppliedInSeveralTurnsAfterARestart) {
  constexpr std::size_t kValues = 32, kValueBytes = 512 * 1024;
  Plan plan = GrayPlan(kGraySeedInterval, Backend::Raft).cluster;
  plan.nodes = 3;
  plan.raft = {};
  plan.facts.valueQuotaBytes = 2 * kValues * kValueBytes;
  Cluster cluster(plan, Trace::Echo::Silent);
  cluster.found();
  for (std::size_t i = 0; i < kValues; ++i)
    cluster.leader()->coordinator().propose(SetValue{std::to_string(i), std::string(kValueBytes, 'x'), {}},
                                            {}, cluster.scheduler().now() + 5s, [](const WriteResult&) {});
  cluster.runFor(1s);
  const MemberId restarted(cluster.leader()->member().value % 3 + 1);
  cluster.kill(restarted);
  cluster.runFor(10ms);

  // Simulated time passes only between turns.
  std::map<MonotonicTime, std::size_t> valuesAt;
  cluster.oracle().onState = [&](MemberId member, ClusterObserver::Events) {
    if (member == restarted)
      valuesAt[cluster.scheduler().now()] = cluster.node(member)->coordinator().current().values.size();
  };
  cluster.start(restarted);
  cluster.runFor(2s);
  cluster.oracle().onState = {};
  std::size_t before = 0;
  for (const auto& [time, values] : valuesAt) EXPECT_LE(values - std::exchange(before, values), kValues / 2);
  EXPECT_EQ(before, kValues);
}

TEST(StopOfTheLeader, IsRefusedWhileTheOtherVotersDoNotReachEachOther) {
  Plan plan = GrayPlan(kGraySeedInterval, Backend::Raft).cluster;
  plan.nodes = plan.facts.replicationFactor = 3;
  Cluster cluster(plan, Trace::Echo::Silent);
  cluster.found();
  cluster.runFor(2s);
  SimNode& leader = *cluster.leader();
  const auto canStop = [&](MemberId member) {
    const auto permitted = std::make_shared<bool>();
    leader.gate().ask(StopCheckDuty{nodeSpecOf(member, 0).id}, cluster.scheduler().now() + 2s,
                      [permitted](const Result<DutyResult>& result) {
                        *permitted = result && result.value().stop.value().canStop;
                      });
    cluster.runFor(2s);
    return *permitted;
  };
  EXPECT_TRUE(canStop(leader.member()));
  std::vector<MemberId> followers = cluster.members();
  std::erase(followers, leader.member());
  cluster.network().cut(followers[0], followers[1]);
  EXPECT_FALSE(canStop(leader.member()));
  EXPECT_TRUE(canStop(followers[0]));
}

}  // namespace
}  // namespace clusterkit::sim
