#include "simulation/workloads/rolling_upgrade.hpp"

namespace clusterkit::sim {

using namespace std::chrono_literals;

RollingUpgrade::RollingUpgrade(Cluster& cluster)
    : cluster_(cluster), dice_(cluster.plan().seed ^ 0x75706772u) {}

void RollingUpgrade::begin() {
  const Plan& plan = cluster_.plan();
  if (plan.level == kNewestLevel) return;
  const Duration maxPause = plan.safety / static_cast<int>(plan.nodes);
  cluster_.scheduler().after(dice_.between(Duration(1ms), maxPause), [this] {
    if (stopped_ || isFinished()) return;
    if (SimNode* const leader = cluster_.leader()) step(*leader);
    begin();
  });
}

bool RollingUpgrade::isFinished() const {
  SimNode* const leader = cluster_.leader();
  return cluster_.plan().level < kNewestLevel && leader != nullptr &&
         leader->coordinator().current().level == kNewestLevel;
}

void RollingUpgrade::step(SimNode& leader) {
  const auto propose = [&](CommandBody body) {
    leader.coordinator().propose(std::move(body), {}, cluster_.scheduler().now() + 2s, [](WriteResult) {});
  };
  const bool hasDuties = cluster_.plan().duties.has_value();
  for (const auto& entry : leader.coordinator().current().nodes) {
    NodeSpec spec = entry.value->spec;
    if (levelOf(spec.version) == kNewestLevel) continue;
    if (hasDuties) return cluster_.kill(spec.member);  // The nemesis starts it again.
    spec.version = nodeSpecOf(spec.member, spec.boot).version;
    return propose(UpdateNode{std::move(spec)});
  }
  if (!hasDuties) propose(RaiseLevel{kNewestLevel});
}

}  // namespace clusterkit::sim
