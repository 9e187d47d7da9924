#include "simulation/gray/gray_invariants.hpp"

#include <algorithm>

#include "cluster/replication/serving_monitor.hpp"
#include "facade/cluster_health.hpp"

namespace clusterkit::sim {
namespace {

constexpr Duration kMaxReadyWithoutService = std::chrono::seconds(5);
constexpr Duration kReadinessDelay = std::chrono::seconds(1);  // A node samples its requests, and probes.

std::string inMilliseconds(Duration span) {
  return std::to_string(span / std::chrono::milliseconds(1)) + " ms";
}

std::string requestOf(const ServiceProbes::Probe& probe) {
  return std::string(probe.writes ? "a write" : "a read") + " at member " + text(probe.member.value);
}

// Asks what /readyz asks. A partition without a primary is left out, because it would hide a missed stall.
bool isReady(SimNode& node) {
  Coordinator& coordinator = node.coordinator();
  const ServingStatus serving = coordinator.serving().status();
  facade::NodeView view;
  view.member = node.member();
  view.boot = node.boot();
  view.caughtUp = serving.caughtUp;
  view.stall = serving.stall;
  view.engine = coordinator.consensus().engine();
  const ClusterState& state = coordinator.current();
  return !facade::whyNotReady(state, state.partitions->partitionCount(), *coordinator.membership(), view);
}

}  // namespace

GrayInvariants::GrayInvariants(const Parts& parts, const Bounds& bounds)
    : parts_(parts),
      bounds_(bounds),
      began_(parts.cluster.scheduler().now()),
      leader_(parts.cluster.leader()->member()),
      term_(parts.cluster.leader()->term()) {}

void GrayInvariants::check() {
  checkLeadership();
  checkService();
  checkLeases();
  for (SimNode* node : parts_.cluster.running()) checkReadiness(*node);
}

void GrayInvariants::checkLeadership() {
  const SimNode* const leader = parts_.cluster.leader();
  if (bounds_.terms == 0 && (leader == nullptr || leader->term() != term_))
    return broken("HealthyLeaderStays", "member " + text(leader_.value) + " no longer leads");
  for (const SimNode* node : parts_.cluster.running())
    if (node->term().value > term_.value + bounds_.terms && parts_.nemesis.isHealthy(node->member()))
      return broken("ElectionsAreFew", "the term of member " + text(node->member().value) +
                                           " has risen from " + text(term_.value) + " to " +
                                           text(node->term().value));
  if (leader != nullptr && leader->term() > newestTerm_) {
    newestTerm_ = leader->term();
    electedAt_ = parts_.cluster.scheduler().now();
  }
  replaced_ = replaced_ || (leader != nullptr && leader->member() != leader_);
  if (bounds_.mayKeepTerm && leader != nullptr && leader->term() == term_) return;
  if (!replaced_ && bounds_.replacement && parts_.cluster.scheduler().now() > began_ + *bounds_.replacement)
    broken("FaultyLeaderIsReplaced", "no other node than member " + text(leader_.value) + " has led");
}

void GrayInvariants::checkService() {
  const MonotonicTime now = parts_.cluster.scheduler().now();
  for (const ServiceProbes::Probe& probe : parts_.probes.probes()) {
    if (!probe.waitsSince || !parts_.nemesis.isHealthy(probe.member)) continue;
    if (isOverdue(*probe.waitsSince, bounds_.latency))
      broken("HealthyNodesServe",
             requestOf(probe) + " has waited for " + inMilliseconds(now - *probe.waitsSince));
  }
}

void GrayInvariants::checkLeases() {
  if (!bounds_.leasesSurvive) return;
  for (const NodeLeases& at : parts_.leases) {
    if (!parts_.nemesis.isHealthy(at.member)) continue;
    if (bounds_.renewal && isOverdue(at.lock.renewsAt(), *bounds_.renewal))
      broken("RenewalsWaitForNoDisk", "a renewal at member " + text(at.member.value) + " has waited for " +
                                          inMilliseconds(*bounds_.renewal));
    if (at.lock.holds() && at.worker.holds()) continue;
    broken("LeasesSurvive", std::string(at.lock.holds() ? "the worker" : "the lock holder") + " at member " +
                                text(at.member.value) + " has lost its lease");
  }
}

void GrayInvariants::checkReadiness(SimNode& node) {
  const MonotonicTime now = parts_.cluster.scheduler().now();
  const MemberId member = node.member();
  const bool healthy = parts_.nemesis.isHealthy(member);
  if (!isReady(node)) {
    if (healthy && isOverdue(lastReady_[member], bounds_.latency + kReadinessDelay))
      broken("HealthyNodesAreReady", "member " + text(member.value) + " is not ready");
    return;
  }
  lastReady_[member] = now;
  if (!healthy && bounds_.victimsAreCutOff && now - began_ > kMaxReadyWithoutService)
    broken("StalledNodesAreNotReady", "member " + text(member.value) + " is cut off and ready");
  if (bounds_.smallWritesGetThrough && now - electedAt_ <= kMaxReadyWithoutService) return;
  for (const ServiceProbes::Probe& probe : parts_.probes.probes())
    if (probe.member == member && !probe.stopped &&
        now - std::max({probe.waitsSince.value_or(now), probe.servedAt, began_}) > kMaxReadyWithoutService)
      broken("StalledNodesAreNotReady", requestOf(probe) + " has waited for 5 s, and that member is ready");
}

// The time of the recovery does not count.
bool GrayInvariants::isOverdue(MonotonicTime since, Duration limit) const {
  return parts_.cluster.scheduler().now() > std::max(since, began_ + bounds_.recovery) + limit;
}

void GrayInvariants::broken(std::string_view invariant, const std::string& detail) {
  parts_.cluster.verdict().broken(invariant, detail + ", " +
                                                 inMilliseconds(parts_.cluster.scheduler().now() - began_) +
                                                 " after the last fault began");
}

}  // namespace clusterkit::sim
