#include "controller/move_selection.hpp"

#include <algorithm>
#include <map>

namespace clusterkit {
namespace {

constexpr std::size_t kMaxMovesExamined = 2 * kMaxMovesPerEntry;
// These hold about 23,000 and 1,400 moves of three copies.
constexpr std::size_t kMaxChangeBytes = std::size_t{768} * 1024, kSmallChangeBytes = std::size_t{48} * 1024;

bool isNewOwner(const ClusterState& state, PartitionId partition, MemberId member) {
  if (state.tracksCopies) return std::ranges::count(assignedOwners(state, partition), member) == 0;
  return !state.partitions->owns(member, partition);
}

// A plan keeps a present owner only if a live one has the data. If all have gone down since, the move would
// make an empty node the primary. With handoff = safe, the new owner waits for its copy.
bool hasLostItsSources(const ClusterState& state, PartitionId partition, const Owners& target) {
  const auto isLiveOwner = [&](MemberId member) { return state.isLiveMember(member); };
  const auto stays = [&](MemberId member) { return !isNewOwner(state, partition, member); };
  return !isSafe(state) && !state.tracksCopies &&
         std::ranges::none_of(state.partitions->ownersOf(partition), isLiveOwner) &&
         std::ranges::any_of(target, stays);
}

// A suspect recovers or goes down soon, and then the state drops its moves; a node that is drained never
// takes them.
enum class Readiness : std::uint8_t { Ready, Wait, Never };

Readiness readinessOf(const ClusterState& state, PartitionId partition, const Owners& target) {
  if (hasLostItsSources(state, partition, target)) return Readiness::Never;
  Readiness worst = Readiness::Ready;
  for (const MemberId member : target) {
    const NodeRecord* node = state.findNode(member);
    if (!node || !isNewOwner(state, partition, member)) continue;
    if (node->condition == OwnerCondition::NoHook) return Readiness::Never;
    if (isPlaceable(node->status)) continue;
    worst = std::max(worst, node->drainRequested ? Readiness::Never : Readiness::Wait);
  }
  return worst;
}

// How many moves each node takes part in.
class MovesPerNode {
 public:
  explicit MovesPerNode(std::uint32_t limit) : limit_(limit) {}

  void add(const std::vector<MemberId>& participants) {
    for (const MemberId member : participants) ++moves_[member];
  }
  bool allows(const std::vector<MemberId>& participants) const {
    return std::none_of(participants.begin(), participants.end(), [&](MemberId member) {
      const auto found = moves_.find(member);
      return found != moves_.end() && found->second >= limit_;
    });
  }

 private:
  std::uint32_t limit_;
  std::map<MemberId, std::uint32_t> moves_;
};

// The nodes that copy, and the one that is copied from. Moves of roles alone are free.
std::vector<MemberId> participantsOf(const ClusterState& state, PartitionId partition, const Owners& target) {
  const auto present = state.partitions->ownersOf(partition);
  std::vector<MemberId> participants;
  for (const MemberId member : target) {
    if (isNewOwner(state, partition, member)) participants.push_back(member);
  }
  if (participants.empty()) return participants;
  for (const MemberId member : present) {
    const NodeRecord* node = state.findNode(member);
    if (!node || !isLive(node->status)) continue;
    participants.push_back(member);
    break;
  }
  return participants;
}

// With copy hooks, returns the owners of `target` that are copying, and their source.
std::vector<MemberId> runningCopies(const ClusterState& state, PartitionId partition, const Owners& target) {
  const PartitionCopies copies = state.copiesOf(partition);
  Owners busy = target;
  std::erase_if(busy, [&](MemberId member) { return copies.isWhole(member) || !copies.takesWrites(member); });
  // A node whose hooks have not started reads nothing, and must not hold up the moves to other nodes.
  if (std::ranges::any_of(busy, [&state](MemberId member) { return applicationResponds(state, member); }))
    busy.push_back(copies.source());
  return busy;
}

// With copy hooks, returns the owners that a move would order to copy, and their source.
std::vector<MemberId> newCopies(const ClusterState& state, PartitionId partition, const Owners& target) {
  const PartitionCopies copies = state.copiesOf(partition);
  Owners busy = target;
  std::erase_if(busy,
                [&](MemberId member) { return copies.takesWrites(member) || !storeWorks(state, member); });
  // The replacement of a failed owner does not wait for its source, which a broken hook may occupy
  // indefinitely.
  const bool isRepair =
      !std::ranges::all_of(copies.owners(), [&](MemberId owner) { return state.canServe(owner); });
  if (!busy.empty() && !isRepair && copies.source()) busy.push_back(copies.sourceForMove(target));
  return busy;
}

// Counts the copies of handoffs, and those that an earlier plan has left to a pending move.
void addRunningHooks(const ClusterState& state, MovesPerNode& running) {
  for (const auto& entry : state.handoffs)
    running.add(runningCopies(state, entry.value.partition, entry.value.target));
  auto at = state.copies.begin();
  for (std::size_t i = 0; at && i < kMaxMovesExamined; ++i, ++at) {
    const OwnerChange* move = state.pendingMoves.find(at->key);
    if (move != nullptr && newCopies(state, move->partition, move->owners).empty())
      running.add(runningCopies(state, move->partition, move->owners));
  }
}

// With handoff = immediate a move ends in the entry that begins it, so the limit only sets the size of the
// entries. Each entry costs every node a sync, so a large map gets larger ones.
std::uint32_t movesPerNode(const ClusterState& state, std::uint32_t maxMoves) {
  if (!movesAtOnce(state)) return maxMoves;
  return maxMoves * std::max(1U, state.partitions->partitionCount() / std::uint32_t{kMaxMovesPerEntry});
}

// All nodes apply an entry at the same moment, which delays heartbeats where they share CPUs. Entries are
// therefore small, unless the map would need very many of them.
std::size_t movesPerEntry(const ClusterState& state) {
  return std::clamp<std::size_t>(state.partitions->partitionCount() / 64, 64, kMaxMovesPerEntry);
}

std::size_t bytesOfChange(const Owners& owners) {
  constexpr std::size_t kFramingBytes = 10;
  return kFramingBytes + owners.size() * sizeof(MemberId);
}

}  // namespace

bool waitsForOwners(const ClusterState& state) {
  return usesHooks(state) && state.rebalancePolicy->noWholeOwner != NoWholeOwner::Promote;
}

void adaptToHooks(const ClusterState& state, Move& move) {
  const std::size_t wanted = state.facts->replicationFactor;
  const auto mayOwn = [&state](MemberId member) {
    const NodeRecord* node = state.findNode(member);
    return storeWorks(state, member) && !node->drainRequested && node->spec.weight > 0;
  };
  // An old owner in the target would complete the handoff before anything was copied.
  if (move.to.size() > wanted && std::ranges::count(move.copyFrom, move.to.back()) > 0 &&
      std::all_of(move.to.begin(), move.to.end() - 1, mayOwn))
    move.to.pop_back();
  if (move.from.size() != wanted + 1) return;
  const PartitionCopies copies = state.copiesOf(move.partition);
  if (copies.filling().size() != 1) return;
  Owners begun = move.from;
  if (std::erase(begun, copies.source()) > 0 && std::ranges::all_of(begun, mayOwn))
    move.to = std::move(begun);
}

std::vector<OwnerChange> EntryLimit::take(std::span<const Move> moves) const {
  std::vector<OwnerChange> changes;
  std::size_t bytes = 0;
  for (const Move& move : moves) {
    bytes += bytesOfChange(move.to);
    if (bytes > (small_ ? kSmallChangeBytes : kMaxChangeBytes)) break;
    changes.push_back({move.partition, move.to});
  }
  return changes;
}

std::uint32_t EntryLimit::trim(std::vector<OwnerChange>& changes) const {
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < changes.size(); ++i) {
    bytes += bytesOfChange(changes[i].owners);
    if (bytes <= (small_ ? kSmallChangeBytes : kMaxChangeBytes)) continue;
    const auto dropped = static_cast<std::uint32_t>(changes.size() - i);
    changes.resize(i);
    return dropped;
  }
  return 0;
}

MoveSelection::Choice MoveSelection::next(const ClusterState& state, std::uint32_t maxMoves,
                                          const SinkPace& pace) {
  const auto& pending = state.pendingMoves;
  if (std::exchange(ordersVersion_, pace.ordersVersion) != pace.ordersVersion) observe(state);
  if (unseen_ == 0 || pace.maxMoves == 0) return {};
  MovesPerNode running(movesPerNode(state, maxMoves));
  const bool hooks = usesHooks(state), waits = waitsForOwners(state);
  if (hooks)
    addRunningHooks(state, running);
  else if (!state.tracksCopies)  // A tracked copy that is stuck must delay no other one.
    for (const auto& entry : state.handoffs)
      running.add(isSafe(state) ? entry.value.waiting
                                : participantsOf(state, entry.value.partition, entry.value.target));
  const std::size_t examined = std::min(pending.size(), kMaxMovesExamined);
  auto at = examined == pending.size() ? pending.begin() : pending.from(BigEndianKey(from_));
  const std::size_t wanted = std::min(pace.maxMoves, movesPerEntry(state));
  Choice choice;
  for (std::size_t i = 0; i < examined; ++i, ++at) {
    if (!at) at = pending.begin();
    const auto& [partition, owners] = at->value;
    const Readiness readiness = readinessOf(state, partition, owners);
    if (readiness == Readiness::Never) return {{}, true};
    if (readiness == Readiness::Wait || choice.moves.size() >= wanted) continue;
    if (waits && conditionOf(state, partition) == PartitionCondition::Offline) continue;
    if (pace.orders && pace.orders->copyingSource(state, at->value)) continue;
    const auto participants =
        hooks ? newCopies(state, partition, owners) : participantsOf(state, partition, owners);
    if (!running.allows(participants)) continue;
    running.add(participants);
    choice.moves.push_back(partition);
  }
  if (choice.moves.empty()) {
    from_ = at ? at->value.partition : PartitionId(0);
    unseen_ -= std::min(unseen_, examined);
  }
  std::sort(choice.moves.begin(), choice.moves.end());
  return choice;
}

}  // namespace clusterkit
