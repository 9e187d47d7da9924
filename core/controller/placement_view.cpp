#include "controller/placement_view.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "cluster/model/services.hpp"

namespace clusterkit {

namespace {

// Who was there before keeps its time.
void observeIn(std::map<MemberId, MonotonicTime>& since, const std::vector<MemberId>& present,
               MonotonicTime now) {
  std::map<MemberId, MonotonicTime> next;
  for (const MemberId member : present) {
    const auto known = since.find(member);
    next.emplace(member, known == since.end() ? now : known->second);
  }
  since = std::move(next);
}

bool isOverdue(const std::map<MemberId, MonotonicTime>& since, MemberId member, Duration grace,
               MonotonicTime now) {
  const auto found = since.find(member);
  return found != since.end() && now - found->second >= grace;
}

}  // namespace

std::vector<MemberId> nodesFailing(const ClusterState& state, std::string_view service) {
  bool hasHooks = false;  // A node without the service could then never finish a copy.
  for (const auto& entry : state.stores) hasHooks |= entry.value.byHooks && isSafe(state) && !service.empty();
  std::vector<MemberId> failing;
  for (const auto& entry : state.nodes) {
    const NodeRecord& node = *entry.value;
    if (!isLive(node.status)) continue;
    if (isOutOfService(node.application) || handsOverPrimaries(state, node) ||
        node.condition == OwnerCondition::Failed ||
        (hasHooks && node.application == ApplicationStatus::None &&
         !reportsForItself(state.findStore(node.spec.member))) ||
        (!state.stores.empty() && !storeWorks(state, node.spec.member)))
      failing.push_back(node.spec.member);
  }
  if (service.empty()) return failing;
  for (const ServiceView& instance : findInstances(state, {service})) {
    const NodeRecord* node = state.findNode(instance.service->node);
    if (instance.status == CheckStatus::Critical && node != nullptr && isLive(node->status))
      failing.push_back(node->spec.member);
  }
  return failing;
}

void Absences::observe(const ClusterState& state, const std::string& service, MonotonicTime now) {
  std::vector<MemberId> away;
  for (const auto& entry : state.nodes)
    if (!isLive(entry.value->status)) away.push_back(entry.value->spec.member);
  observeIn(awaySince_, away, now);
  const auto stamps = std::exchange(awayStamps_, {});
  for (const auto& entry : state.nodes) {
    const NodeRecord& node = *entry.value;
    if (node.status != NodeStatus::Down) continue;
    const auto known = stamps.find(node.spec.member);
    if (known != stamps.end() && known->second < node.absentSince) awaySince_[node.spec.member] = now;
    awayStamps_[node.spec.member] = node.absentSince;
  }
  observeIn(failingSince_, nodesFailing(state, service), now);
  bool anyWell = false;
  for (const auto& entry : state.nodes) {
    const NodeRecord& node = *entry.value;
    anyWell |= isLive(node.status) && node.spec.weight > 0 && !node.drainRequested &&
               !fails(node.spec.member) && node.condition != OwnerCondition::NoHook;
  }
  // After a failure everywhere the grace begins anew. Otherwise the first node that recovers would get the only copies.
  if (!std::exchange(anyWell_, anyWell) && anyWell)
    for (auto& [member, since] : failingSince_) since = now;
}

bool Absences::overdue(MemberId member, Duration grace, MonotonicTime now) const {
  return isOverdue(awaySince_, member, grace, now);
}

bool Absences::failsForLong(MemberId member, Duration grace, MonotonicTime now) const {
  return isOverdue(failingSince_, member, grace, now);
}

MonotonicTime Absences::nextOverdue(Duration grace, MonotonicTime now) const {
  MonotonicTime next = MonotonicTime::max();
  for (const Since* all : {&awaySince_, &failingSince_})
    for (const auto& [member, since] : *all)
      if (since + grace > now) next = std::min(next, since + grace);
  return next;
}

namespace {

std::optional<NodeStanding> standingOf(const NodeRecord& node, const Absences& absences,
                                       const FlapDamping& damping, Duration grace, MonotonicTime now) {
  switch (node.status) {
    case NodeStatus::Active:
    case NodeStatus::Suspect:
    case NodeStatus::Draining:
      if (node.drainRequested || node.status == NodeStatus::Draining) return NodeStanding::Leaving;
      if (absences.failsForLong(node.spec.member, grace, now)) return NodeStanding::Leaving;
      if (absences.fails(node.spec.member)) return NodeStanding::Absent;
      return damping.holds(node.spec.member, now) ? NodeStanding::Absent : NodeStanding::Available;
    case NodeStatus::Joining: return NodeStanding::Absent;
    case NodeStatus::Down:
    case NodeStatus::Left: break;
  }
  if (absences.overdue(node.spec.member, grace, now)) return std::nullopt;
  return NodeStanding::Absent;
}

}  // namespace

std::vector<PlacementNode> placementNodes(const ClusterState& state, const Absences& absences,
                                          const FlapDamping& damping, Duration grace, MonotonicTime now,
                                          const std::set<MemberId>& braked) {
  std::map<NodeId, std::vector<PartitionId>> pins;
  for (const auto& entry : state.pins) pins[entry.value.node].push_back(entry.value.partition);
  std::vector<PlacementNode> nodes;
  for (const auto& entry : state.nodes) {
    const NodeSpec& spec = entry.value->spec;
    auto standing = braked.contains(spec.member) ? NodeStanding::Absent
                                                 : standingOf(*entry.value, absences, damping, grace, now);
    // A pin is the operator's word that a node without the followed service may own partitions.
    const bool isPinnedTo = !state.tracksCopies && !pins[spec.id].empty();
    if (standing == NodeStanding::Available && !isPinnedTo && lacksApplication(state, *entry.value))
      standing = NodeStanding::Absent;
    if (standing)
      nodes.push_back({spec.member, spec.id, spec.zone, spec.weight, *standing, pins[spec.id],
                       lacksService(state, *entry.value)});
  }
  const auto isWell = [](const PlacementNode& node) {
    return node.standing == NodeStanding::Available && node.weight > 0;
  };
  if (std::any_of(nodes.begin(), nodes.end(), isWell)) return nodes;
  // An application that fails everywhere is no reason to move anything.
  for (PlacementNode& node : nodes)
    if (absences.fails(node.member) && !state.findNode(node.member)->drainRequested)
      node.standing = NodeStanding::Absent;
  return nodes;
}

}  // namespace clusterkit
