#include "controller/primaries/primary_return.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {
namespace {

const PrimaryPin* pinFulfilledBy(const ClusterState& state, const Move& move) {
  const PrimaryPin* pin = state.findPin(move.partition);
  const bool fulfils = pin != nullptr && !move.to.empty() && move.changesPrimary() &&
                       pin->node == state.nodeIdOf(move.to.front());
  return fulfils ? pin : nullptr;
}

// With handoff = safe a move finishes only when all owners are in sync, and would block later plans until
// then.
bool hasTheData(const ClusterState& state, const Move& move) {
  const auto isWhole = [&](MemberId owner) { return state.holdsLiveCopy(owner, move.partition); };
  if (isSafe(state)) return std::ranges::all_of(move.to, isWhole);
  if (state.tracksCopies)
    return state.partitions->owns(move.to.front(), move.partition) && isWhole(move.to.front());
  const OwnerChange* unproven = state.unproven.find(BigEndianKey(move.partition));
  return movesAtOnce(state) || unproven == nullptr ||
         std::ranges::count(unproven->owners, move.to.front()) == 0;
}

// The other owners keep their order, because with handoff = immediate it tells who has most of the data.
OwnerChange withNewPrimary(const Move& move) {
  Owners owners = move.from;
  const auto primary = std::ranges::find(owners, move.to.front());
  std::rotate(owners.begin(), primary, primary + 1);
  return {move.partition, std::move(owners)};
}

}  // namespace

bool isForNewPin(const ClusterState& state, const Move& move) {
  const PrimaryPin* pin = pinFulfilledBy(state, move);
  return pin != nullptr && !pin->reached;
}

void PrimaryReturn::observe(const ClusterState& state, std::span<const PlacementNode> nodes,
                            const CopyCounts& lacking, MonotonicTime now) {
  std::set<MemberId> wereSteady = state.tracksCopies ? newcomers_ : std::set<MemberId>();
  std::erase_if(wereSteady, [this](MemberId member) { return !steady_.since(member); });
  steady_.observe(state, nodes, lacking, now);
  someoneMayReturn_ = std::ranges::any_of(nodes, [&state](const PlacementNode& node) {
    return node.standing == NodeStanding::Absent && !state.isLiveMember(node.member);
  });
  std::set<MemberId> withoutService, withoutHook, newcomers;
  for (const PlacementNode& node : nodes) {
    const NodeRecord* record = state.findNode(node.member);
    if (record == nullptr || record->dataHooks.empty()) withoutHook.insert(node.member);
    const bool hasFirstHook = withoutHook_.contains(node.member) && !withoutHook.contains(node.member);
    const bool hasFailed = wereSteady.contains(node.member) && !steady_.since(node.member);
    if (node.lacksService)
      withoutService.insert(node.member);
    else if (withoutService_.contains(node.member) || hasFirstHook ||
             (newcomers_.contains(node.member) && !hasFailed))
      newcomers.insert(node.member);
  }
  withoutService_ = std::move(withoutService);
  withoutHook_ = std::move(withoutHook);
  newcomers_ = std::move(newcomers);
  if (wanted_) nextCheckAt_ = now;
}

void PrimaryReturn::want(std::shared_ptr<const RebalancePlan> plan) {
  wanted_ = std::move(plan);
  nextCheckAt_ = wanted_ ? MonotonicTime::min() : MonotonicTime::max();
  if (!wanted_) return;
  std::erase_if(newcomers_, [this](MemberId member) {
    const auto promotes = [member](const Move& move) {
      return move.changesPrimary() && move.to.front() == member;
    };
    return steady_.since(member) && std::ranges::none_of(wanted_->moves, promotes);
  });
}

bool PrimaryReturn::trustsAll(const ClusterState& state, std::span<const PlacementNode> nodes,
                              MonotonicTime now) const {
  const Duration wait = state.rebalancePolicy ? state.rebalancePolicy->evenAfter : Duration{};
  return wait > Duration{} && std::ranges::all_of(nodes, [&](const PlacementNode& node) {
           return node.standing != NodeStanding::Available ||
                  now - steady_.since(node.member).value_or(now) >= wait;
         });
}

// Returns MonotonicTime::max() if the move cannot become due without a change of the state.
MonotonicTime PrimaryReturn::dueAt(const ClusterState& state, const Move& move) const {
  const NodeRecord* node = state.findNode(move.to.front());
  if (node == nullptr || !isPlaceable(node->status)) return MonotonicTime::max();
  if (isForNewPin(state, move)) return MonotonicTime::min();
  if (someoneMayReturn_ && pinFulfilledBy(state, move) == nullptr) return MonotonicTime::max();
  Duration wait = state.rebalancePolicy->evenAfter;
  if (wait == Duration{} && pinFulfilledBy(state, move) != nullptr) wait = kDefaultEvenAfter;
  const std::optional<MonotonicTime> since = steady_.since(move.to.front());
  if (since && newcomers_.contains(move.to.front())) return *since;
  return since && wait > Duration{} ? *since + wait : MonotonicTime::max();
}

std::optional<StartRebalance> PrimaryReturn::next(const ClusterState& state, MonotonicTime now) {
  if (!wanted_ || now < nextCheckAt_ || !state.rebalancePolicy) return std::nullopt;
  nextCheckAt_ = MonotonicTime::max();
  StartRebalance start{state.mapEpoch(), RebalanceTrigger::Uneven, {}, state.rebalancePolicy->handoff, {}};
  for (const Move& move : wanted_->moves) {
    if (!move.changesPrimary()) continue;
    if (const MonotonicTime due = dueAt(state, move); due > now) {
      nextCheckAt_ = std::min(nextCheckAt_, due);
      continue;
    }
    if (!hasTheData(state, move)) continue;
    start.moves.push_back(withNewPrimary(move));
    if (const PrimaryPin* pin = pinFulfilledBy(state, move)) {
      start.trigger = RebalanceTrigger::Pin;
      start.triggerNode = pin->node;
    }
  }
  if (start.moves.empty()) return std::nullopt;
  want({});
  return start;
}

}  // namespace clusterkit
