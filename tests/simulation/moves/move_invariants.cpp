#include "simulation/moves/move_invariants.hpp"

#include "cluster/codec/snapshot.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

// Writes bounce while maps differ, which lasts until a silent program or node is found out.
constexpr Duration kMaxBounceTime = 6s, kMaxHopTime = 1s;
constexpr std::size_t kStatesPerSnapshot = 16;

std::string nodeName(const Machine& machine) { return "node-" + text(machine.member.value); }

}  // namespace

MoveInvariants::MoveInvariants(MoveWorld& world)
    : world_(world), partitions_(world.plan.cluster.facts.partitionCount) {}

void MoveInvariants::endOverlap() {
  if (!std::exchange(overlaps_, false) || world_.plan.isDurable) return;
  for (Partition& partition : partitions_) {
    partition.confirmed = {};
    partition.debts.clear();
  }
}

void MoveInvariants::onState(const ClusterState& state, ClusterObserver::Events events) {
  for (std::uint32_t number = 0; number < state.partitions->partitionCount(); ++number) {
    Partition& partition = partitions_[number];
    const auto owners = state.partitions->ownersOf(PartitionId(number));
    const Owners listed = std::exchange(partition.listed, {owners.begin(), owners.end()});
    const Owners unlisted = std::exchange(partition.unlisted, unlistedOwners(state, PartitionId(number)));
    const auto begins = [&](MemberId member, const Owners& before) {
      if (std::ranges::count(unlisted, member) + std::ranges::count(before, member) == 0)
        partition.debts[member].push_back({state.appliedIndex, partition.confirmed});
    };
    for (const MemberId member : partition.unlisted) begins(member, {});
    for (const MemberId member : partition.listed) begins(member, listed);
  }
  for (const auto& event : events)
    if (const auto* change = std::get_if<PartitionChange>(&event->body);
        change != nullptr && change->reason == ChangeReason::Failover && expectsNoFailover_)
      world_.cluster.verdict().broken("NoFailoverWithoutAFailure", toString(change->partition));
  if (!state.copies.empty() && ++trackedStates_ % kStatesPerSnapshot == 0) checkSnapshot(state);
}

void MoveInvariants::checkSnapshot(const ClusterState& state) {
  const auto read = readSnapshot(writeSnapshot(state));
  const auto* restored = std::get_if<ClusterState>(&read);
  if (restored == nullptr)
    return world_.cluster.verdict().broken("SnapshotsRoundTrip", std::get<SnapshotError>(read).message);
  bool isSame = stateHash(*restored) == stateHash(state) && restored->tracksCopies == state.tracksCopies &&
                restored->health == state.health;
  for (const auto& entry : state.copies) isSame = isSame && *restored->copies.find(entry.key) == entry.value;
  for (const auto& entry : state.nodes) isSame = isSame && *restored->findNode(entry.key) == *entry.value;
  if (!isSame)
    world_.cluster.verdict().broken("SnapshotsRoundTrip", "at index " + text(state.appliedIndex.value));
}

void MoveInvariants::started(const Machine& machine) {
  for (Partition& partition : partitions_)
    partition.debts[machine.member] = {{LogIndex(), partition.confirmed}};
}

void MoveInvariants::confirmed(const Machine& primary, PartitionId partition, std::size_t write) {
  world_.cluster.trace().note(Step::WriteConfirmed, primary.member.value, partition.value, write);
  partitions_[partition.value].confirmed.add(write);
  ++partitions_[partition.value].confirmations;
  for (const auto& [member, machine] : world_.machines) checkRole(machine, partition);
}

std::size_t MoveInvariants::confirmations() const {
  std::size_t sum = 0;
  for (const Partition& partition : partitions_) sum += partition.confirmations;
  return sum;
}

void MoveInvariants::checkRoles(const Machine& machine) {
  for (std::uint32_t number = 0; number < partitions_.size(); ++number)
    checkRole(machine, PartitionId(number));
}

void MoveInvariants::checkRole(const Machine& machine, PartitionId partition) {
  if (machine.program == nullptr) return;
  const ClientKit& kit = machine.program->kit();
  Partition& known = partitions_[partition.value];
  if (kit.isPrimary(partition)) {
    checkOtherPrimaries(machine, partition);
    if (!overlaps_) require("PrimaryHasAllWrites", machine, partition, known.confirmed);
  } else if (!overlaps_ && kit.isReplica(partition)) {
    const std::vector<Debt>& debts = known.debts[machine.member];
    const auto later = std::ranges::upper_bound(debts, kit.map()->appliedIndex, {}, &Debt::since);
    if (later != debts.begin())
      require("ReplicasHaveEarlierWrites", machine, partition, std::prev(later)->writes);
  }
}

// After a planned takeover, both may call themselves the primary, because each writes to the other.
void MoveInvariants::checkOtherPrimaries(const Machine& machine, PartitionId partition) {
  for (const auto& [member, other] : world_.machines) {
    if (member == machine.member || other.program == nullptr || !other.program->kit().isPrimary(partition))
      continue;
    const bool isNewer =
        machine.program->kit().map()->appliedIndex > other.program->kit().map()->appliedIndex;
    const Machine &successor = isNewer ? machine : other, &former = isNewer ? other : machine;
    const SharedState map = successor.program->kit().map();
    if (!map->partitions->owns(former.member, partition) || !map->isLiveMember(former.member))
      world_.cluster.verdict().broken("CutOffPrimaryStopsFirst",
                                      nodeName(former) + " is still the primary of " + toString(partition) +
                                          ", although " + nodeName(successor) + " writes without it");
  }
}

void MoveInvariants::require(std::string_view invariant, const Machine& machine, PartitionId partition,
                             const WriteSet& writes) {
  if (const auto write = writes.firstMissingIn(machine.store[partition.value]))
    world_.cluster.verdict().broken(
        invariant, nodeName(machine) + " lacks write " + text(*write) + " of " + toString(partition));
}

void MoveInvariants::checkDrop(const Machine& machine, PartitionId partition) {
  if (overlaps_ && !world_.plan.isDurable) return;
  WriteSet left;
  for (const auto& [member, other] : world_.machines) left.merge(other.store[partition.value]);
  if (const auto write = partitions_[partition.value].confirmed.firstMissingIn(left))
    world_.cluster.verdict().broken("LastCopyIsNotReleased", nodeName(machine) + " has dropped write " +
                                                                 text(*write) + " of " + toString(partition));
  checkRole(machine, partition);
}

// A write does not circulate while it waits in a paused program.
bool MoveInvariants::mayRelay(RelayedWrite& write) {
  const MonotonicTime now = world_.now();
  ++write.hops;
  if (now - std::exchange(write.lastHopAt, now) > kMaxHopTime) write.movingSince = now;
  if (now - write.movingSince < kMaxBounceTime) return true;
  if (!overlaps_)
    world_.cluster.verdict().broken(
        "WritesDoNotCirculate",
        "a write to " + toString(write.partition) + " has been forwarded " + text(write.hops) + " times");
  return false;
}

void MoveInvariants::checkOwners(const ClusterState& state) {
  for (std::uint32_t number = 0; number < partitions_.size(); ++number)
    for (const MemberId owner : state.partitions->ownersOf(PartitionId(number)))
      require("OwnersHaveAllWrites", world_.machines.at(owner), PartitionId(number),
              partitions_[number].confirmed);
}

}  // namespace clusterkit::sim
