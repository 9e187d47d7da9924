#include "controller/liveness/mass_failure_brake.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {
namespace {

// The share is just below a third, so that the smallest of three similar zones reaches it.
constexpr std::size_t kMinFailedNodes = 2, kMinFailedPercent = 30;

bool isMassFailure(std::size_t failed, std::size_t owners) {
  return failed >= kMinFailedNodes && failed * 100 >= owners * kMinFailedPercent;
}

// Counts the nodes that can take copies, and have joined since the first of the nodes in `down` has failed.
std::size_t countReplacements(const ClusterState& state, const std::set<MemberId>& down) {
  constexpr Duration kMaxDetection =
      std::chrono::seconds(5);  // A new leader may not know the last sign of life.
  // An autoscaler may also start the new machines first. They are then much younger than those that it ends.
  constexpr Duration kMaxHeadStart = std::chrono::minutes(15);
  WallTime failedAt = WallTime::max(), youngest{};
  for (const MemberId member : down) {
    const NodeRecord& node = *state.findNode(member);
    failedAt = std::min(failedAt, std::max<WallTime>(node.lastSeenAt, node.absentSince - kMaxDetection));
    youngest = std::max(youngest, node.joinedAt);
  }
  if (failedAt - youngest > 2 * kMaxHeadStart) failedAt -= kMaxHeadStart;
  std::size_t count = 0;
  for (const auto& entry : state.nodes) {
    const NodeRecord& node = *entry.value;
    count += isPlaceable(node.status) && node.spec.weight > 0 && node.joinedAt > failedAt ? 1 : 0;
  }
  return count;
}

}  // namespace

void MassFailureBrake::observe(const ClusterState& state, const std::map<MemberId, std::uint32_t>& copies,
                               MonotonicTime now) {
  if (!state.rebalancePolicy) return;
  const auto isDown = [&state](MemberId member) {
    const NodeRecord* node = state.findNode(member);
    return node != nullptr && node->status == NodeStatus::Down;
  };
  std::erase_if(released_, [&](MemberId member) { return !isDown(member) || !copies.contains(member); });
  std::set<MemberId> down;
  for (const auto& [member, count] : copies)
    if (isDown(member) && !released_.contains(member)) down.insert(member);
  const std::size_t owners = copies.size() - released_.size();
  if (held_.empty()) {
    if (!isMassFailure(down.size(), owners)) return;
    engagedAt_ = now;
  }
  if (held_.size() >= kMinFailedNodes) severalDownAt_ = now;
  held_ = std::move(down);
  const std::size_t replacements = std::min(countReplacements(state, held_), held_.size());
  replaced_ = replacements > 0 && !isMassFailure(held_.size() - replacements, owners);
  until_ = engagedAt_ + state.rebalancePolicy->massFailureGrace;
  if (held_.size() < kMinFailedNodes)
    until_ = std::min(until_, severalDownAt_ + state.rebalancePolicy->grace);
  if (state.rebalancePolicy->massFailureGrace == Duration{})
    held_.clear();  // An operator may still turn the brake on for this failure.
  else if (now >= until_ || (replaced_ && state.health.partitionsOffline == 0))
    release();
}

void MassFailureBrake::release() { released_.merge(held_); }

}  // namespace clusterkit
