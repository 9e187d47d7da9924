#include "simulation/applications/data_invariants.hpp"

namespace clusterkit::sim {

void DataInvariants::confirmed(PartitionId partition, std::uint64_t key) {
  guaranteed_[partition].insert(key);
  confirmed_[partition].insert(key);
  check();
}

void DataInvariants::check() {
  for (const MemberId member : cluster_.members())
    if (SimNode* node = cluster_.node(member);
        node && node->coordinator().current().appliedIndex > newest_.appliedIndex)
      newest_ = node->coordinator().current();
  for (auto& [member, server] : servers_) {
    const NodeRecord* node = server.prior.empty() ? nullptr : newest_.findNode(member);
    if (node == nullptr || node->serverData != ServerData::Known) continue;
    // A drop may still be running for the keys that were copied before the adoption.
    for (const auto& [partition, keys] : std::exchange(server.prior, {}))
      for (const std::uint64_t key : keys)
        if (!copied_.contains(key)) guaranteed_[partition].insert(key), confirmed_[partition].insert(key);
  }
  for (std::uint32_t p = 0; p < newest_.partitions->partitionCount(); ++p) checkPartition(PartitionId(p));
}

void DataInvariants::checkPartition(PartitionId partition) {
  const auto isWiped = [this](MemberId member) { return servers_[member].wiped; };
  WrittenKeys& keys = guaranteed_[partition];
  const PartitionCopies copies = newest_.copiesOf(partition);
  const GatheringRecord* gathering = newest_.gatherings.find(BigEndianKey(partition));
  // The guarantee ends when no in-sync owner has survived, or the operator has promoted without an owner.
  const bool isLost = std::ranges::all_of(copies.whole(), isWiped) &&
                      std::ranges::any_of(copies.owners(), isWiped) && !copies.isUnwritten();
  const bool isGivenUp =
      gathering != nullptr && !gathering->deferred.empty() &&
      (gathering->givenUp || (!copies.whole().empty() && newest_.unproven.find(BigEndianKey(partition))));
  if (isLost || isGivenUp) {
    keys.clear();
    ++losses_[partition];
  }
  // Lost writes that a server has kept come back only by an adoption, and not when it is an owner again.
  if (gathering != nullptr &&
      std::ranges::any_of(gathering->kept, [&](MemberId kept) { return copies.owns(kept); }))
    confirmed_[partition] = keys;
  for (const MemberId owner : copies.whole())
    if (!isWiped(owner) && !std::ranges::includes(servers_[owner].data[partition], keys))
      cluster_.verdict().broken("InSyncOwnersHaveAllWrites",
                                "member " + text(owner.value) + " lacks a write of " + toString(partition) +
                                    " at index " + text(newest_.appliedIndex.value));
}

void DataInvariants::checkDrop(MemberId member, PartitionId partition, LogIndex known) {
  const std::string drop =
      "member " + text(member.value) + " drops " + toString(partition) + " at index " + text(known.value);
  if (!std::ranges::includes(copied_, servers_[member].prior[partition]))
    cluster_.verdict().broken("DropsOnlyWhatWasCopied", drop);
  // A node cannot allow for a loss that has not been announced to it.
  for (const auto& [other, server] : servers_)
    if (server.wiped || server.wipeAnnouncedAt > known) return;
  for (const std::uint64_t key : servers_[member].data[partition]) {
    const auto hasIt = [&](auto& other) {
      return other.first != member && other.second.data[partition].contains(key);
    };
    if (confirmed_[partition].contains(key) && std::ranges::none_of(servers_, hasIt))
      cluster_.verdict().broken("NoDropOfTheLastCopy", drop);
  }
}

void DataInvariants::checkAgreement() {
  for (const auto& [partition, keys] : confirmed_) {
    const Owners owners = newest_.copiesOf(partition).whole();
    for (const std::uint64_t key : keys)
      for (const MemberId owner : owners)
        if (servers_[owner].data[partition].contains(key) !=
            servers_[owners.front()].data[partition].contains(key))
          cluster_.verdict().broken("InSyncOwnersAgree",
                                    "member " + text(owner.value) + " differs in " + toString(partition));
  }
}

}  // namespace clusterkit::sim
