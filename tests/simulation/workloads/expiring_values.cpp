#include "simulation/workloads/expiring_values.hpp"

#include <vector>

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

constexpr const char* kExpiringKey = "expiring";

}  // namespace

ExpiringValues::ExpiringValues(Cluster& cluster)
    : cluster_(cluster),
      dice_(cluster.plan().seed ^ 0x74746c73u),
      ttl_(dice_.between(Duration(100ms), Duration(1s))) {}

void ExpiringValues::begin() {
  if (!cluster_.plan().duties || dice_.oneIn(2)) return;
  write();
  look();
}

bool ExpiringValues::haveEnded() {
  SimNode* const leader = cluster_.leader();
  return !written_ ||
         (leader != nullptr && leader->coordinator().current().findValue(kExpiringKey) == nullptr);
}

void ExpiringValues::write() {
  if (stopped_) return;
  cluster_.scheduler().after(dice_.between(ttl_ - 10ms, ttl_ + 10ms), [this] { write(); });
  const std::vector<SimNode*> nodes = cluster_.running();
  if (nodes.empty()) return;
  SimNode& node = *dice_.pick(nodes);
  const MonotonicTime until = cluster_.scheduler().now() + ttl_;
  node.coordinator().propose(SetValue{kExpiringKey, "", {}, {}, ttl_}, {}, until + 1s,
                             [this, until, &node](const WriteResult& result) {
                               if (!node.power().isOn() || result.fate != WriteResult::Fate::Applied) return;
                               if (!result.outcome.applied() || result.outcome.index < written_) return;
                               written_ = result.outcome.index;
                               livesUntil_ = until;
                             });
}

void ExpiringValues::look() {
  if (stopped_) return;
  cluster_.scheduler().after(dice_.between(Duration(1ms), ttl_ / 2), [this] { look(); });
  if (cluster_.scheduler().now() >= livesUntil_) return;
  for (SimNode* node : cluster_.running()) {
    const ClusterState& state = node->coordinator().current();
    if (state.appliedIndex >= written_ && state.findValue(kExpiringKey) == nullptr)
      cluster_.verdict().broken(
          "ValuesLiveTheirTime",
          "member " + text(node->member().value) + " has lost the value of index " + text(written_.value));
  }
}

}  // namespace clusterkit::sim
