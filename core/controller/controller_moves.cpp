// The controller chooses the next command of a rebalance.
#include "controller/controller.hpp"

#include <algorithm>

namespace clusterkit {
namespace {

// Orders name the primary first unless it is leaving, so the other cases need no entry.
void nameKnownSources(const ClusterState& state, const CopyOrders& orders, BeginMoves& begin) {
  if (state.tracksCopies) return;
  for (const PartitionId partition : begin.partitions) {
    const MemberId source = orders.knownSource(state, partition);
    if (source && (source != state.partitions->primaryOf(partition) || state.findNode(source)->leaving))
      begin.firstSources.push_back({partition, source});
  }
}

}  // namespace

// A move that drops a live node's copy without creating another begins only when a remaining owner has
// responded to a probe since the plan was made. Otherwise an owner that had just died could be left with the
// only copy, and nobody would know for a second or two.
std::optional<CommandBody> Controller::nextOfRebalance(Now now) {
  // The verdict or the end of a lease is a moment away. It should find the loop free of plans, and the log
  // free of moves.
  if (detector_.awaitsVerdict() || !suspectLanes_.empty())
    return rebalancer_.nextUrgent(state_, damping_, now.steady);
  auto command = rebalancer_.next(state_, damping_, now.steady);
  auto* begin = command ? std::get_if<BeginMoves>(&*command) : nullptr;
  if (begin == nullptr) return command;
  if (begin->plan != plan_) {
    plan_ = begin->plan;
    planSeenAt_ = now.steady;
  }
  if (healthChecks_ == HealthChecks::Enabled)
    std::erase_if(begin->partitions, [this](PartitionId p) { return restsWithTheSilent(p); });
  if (begin->partitions.empty()) return std::nullopt;  // the next answer to a probe asks again
  if (const auto& orders = rebalancer_.pace().orders) nameKnownSources(state_, *orders, *begin);
  return command;
}

bool Controller::restsWithTheSilent(PartitionId partition) const {
  const OwnerChange* move = state_.pendingMoves.find(BigEndianKey(partition));
  if (move == nullptr) return false;
  const Owners& target = move->owners;
  const auto present = state_.partitions->ownersOf(partition);
  const auto holds = [&](MemberId member) {
    return std::find(present.begin(), present.end(), member) != present.end();
  };
  if (!std::all_of(target.begin(), target.end(), holds)) return false;  // a new owner copies it
  const bool given = std::any_of(present.begin(), present.end(), [&](MemberId member) {
    return state_.isLiveMember(member) && std::find(target.begin(), target.end(), member) == target.end();
  });
  const auto responds = [&](MemberId member) {
    const auto seen = detector_.lastSeen(member);
    return member == self_.member || (seen && *seen >= planSeenAt_);
  };
  return given && std::none_of(target.begin(), target.end(), responds);
}

}  // namespace clusterkit
