// A cluster on simulated time whose partitions follow the service kv, with the real controller and apply.
#pragma once

#include <gmock/gmock.h>

#include "cluster/model/services.hpp"
#include "controller/cluster_sim.hpp"

namespace clusterkit::test {

using namespace std::chrono_literals;

class FollowedCluster : public ClusterSim {
 public:
  static constexpr std::uint32_t kPartitions = 12;

  // Three nodes begin with complete copies. Every node has the service, and it passes.
  explicit FollowedCluster(HandoffMode mode, std::uint32_t copies = 3, FeatureLevel level = kNewestLevel)
      : ClusterSim({.partitions = kPartitions,
                    .replicationFactor = copies,
                    .maxVoters = 1,
                    .rebalance = {},
                    .level = level},
                   3) {
    for (const std::uint64_t n : {1, 2, 3}) offer(n);
    must(SetRebalancePolicy{{.handoff = mode, .follow = "kv"}});
    events.clear();
  }

  void must(CommandBody command) {
    const Outcome outcome = apply(std::move(command));
    EXPECT_TRUE(outcome.applied()) << outcome.message;
    EXPECT_EQ(state().health, computeHealth(state()));
  }
  void offer(std::uint64_t n, bool inMaintenance = false) {
    ServiceRecord service;
    service.node = spec(n).id;
    service.spec.service = service.spec.id = "kv";
    service.spec.port = static_cast<std::uint32_t>(7000 + n);
    ServiceCheck& check = service.checks.emplace_back();
    check.spec.id = "kv";
    check.spec.interval = 1h;
    check.status = CheckStatus::Passing;
    if (inMaintenance) service.checks.emplace_back().spec.id = maintenanceCheckId("kv");
    must(RegisterService{service});
  }
  void pass(std::uint64_t n) { must(SetCheckStatuses{spec(n).id, {{"kv", CheckStatus::Passing, {}}}}); }
  void fail(std::uint64_t n) { must(SetCheckStatuses{spec(n).id, {{"kv", CheckStatus::Critical, {}}}}); }
  void starting(std::uint64_t n, StoredData data = StoredData::Incomplete) {
    must(AnnounceStart{spec(n).id, "kv", "kv", data});
  }
  void stopCleanly(std::uint64_t n) {
    must(AnnounceStop{member(n), node(n).spec.boot});
    run(100ms);
    kill(n);
  }

  template <class Event>
  std::vector<Event> all() const {
    std::vector<Event> found;
    for (const auto& event : events)
      if (const auto* body = std::get_if<Event>(&event->body)) found.push_back(*body);
    return found;
  }
  std::size_t ordersTo(std::uint64_t n) const {
    return static_cast<std::size_t>(
        std::ranges::count(all<PartitionChange>(), spec(n).id, &PartitionChange::copyToNode));
  }
  std::size_t ordersFrom(std::uint64_t n) const {
    std::size_t count = 0;
    for (const PartitionChange& change : all<PartitionChange>())
      count += static_cast<std::size_t>(std::ranges::count(change.copyFromNodes, spec(n).id));
    return count;
  }
};

}  // namespace clusterkit::test
