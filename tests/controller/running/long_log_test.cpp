// Tests that a node which applies a long log lets its loop turn in between.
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

}  // namespace
}  // namespace clusterkit::sim
