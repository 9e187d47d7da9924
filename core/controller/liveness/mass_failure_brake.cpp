#include "controller/liveness/mass_failure_brake.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {
namespace {

// The share is just below a third, so that the smallest of three similar zones reaches it.
constexpr std::size_t kMinFailedNodes = 2, kMinFailedPercent = 30;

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
  if (held_.empty()) {
    const std::size_t owners = copies.size() - released_.size();
    if (down.size() < kMinFailedNodes || down.size() * 100 < owners * kMinFailedPercent) return;
    engagedAt_ = now;
  }
  if (held_.size() >= kMinFailedNodes) severalDownAt_ = now;
  held_ = std::move(down);
  until_ = engagedAt_ + state.rebalancePolicy->massFailureGrace;
  if (held_.size() < kMinFailedNodes)
    until_ = std::min(until_, severalDownAt_ + state.rebalancePolicy->grace);
  if (state.rebalancePolicy->massFailureGrace == Duration{})
    held_.clear();  // An operator may still turn the brake on for this failure.
  else if (now >= until_)
    release();
}

void MassFailureBrake::release() { released_.merge(held_); }

}  // namespace clusterkit
