// Brings the data of whole servers into the cluster: at an adoption, a promotion, and a change of `follow`.
#include <algorithm>
#include <set>

#include "cluster/apply/apply_copies.hpp"
#include "cluster/apply/apply_moves.hpp"

namespace clusterkit {

Owners readableServers(const ClusterState& state) {
  Owners servers;
  for (const auto& entry : state.nodes) {
    const MemberId member = entry.value->spec.member;
    if (applicationResponds(state, member) && state.findStore(member)->byHooks) servers.push_back(member);
  }
  return servers;
}

Owners formerPrimaries(const ClusterState& state, PartitionId partition) {
  const OwnerHistory* history = state.ownerHistory.find(BigEndianKey(partition));
  if (history == nullptr) return {};
  const std::vector<PastOwners> changes = changesIn(*history);
  std::set<MemberId> members;
  for (const PastOwners& past : changes)
    if (const NodeRecord* node = past.owners.empty() ? nullptr : state.findNode(past.owners.front()))
      members.insert(node->spec.member);
  // A full history may have forgotten any node.
  if (changes.size() == kKeptOwnerChanges)
    for (const auto& entry : state.nodes) members.insert(entry.value->spec.member);
  members.erase(state.partitions->primaryOf(partition));
  return {members.begin(), members.end()};
}

void setServerData(ApplyStep& step, MemberId member, ServerData data) {
  NodeRecord node = *step.state.findNode(member);
  if (step.state.level < kHookRulesLevel || node.serverData == data) return;
  node.serverData = data;
  putNode(step, std::make_shared<const NodeRecord>(std::move(node)));
}

std::optional<Outcome> whyNotAdoptServers(const ClusterState& state) {
  if (followed(state).empty())
    return refused(OutcomeCode::IllegalTransition,
                   "copy hooks need a followed service: clusterkit rebalance settings follow=SERVICE");
  for (const auto& entry : state.nodes) {
    const NodeRecord& node = *entry.value;
    const bool hasServer =
        node.application != ApplicationStatus::None && node.spec.weight > 0 && isLive(node.status);
    if ((hasServer || state.partitions->ownsAny(node.spec.member)) &&
        !applicationResponds(state, node.spec.member))
      return refused(
          OutcomeCode::IllegalTransition,
          "the server of node " + node.spec.id +
              " cannot be read: start the node with its copy hook and its server, or remove the node");
  }
  return std::nullopt;
}

void mergeServers(ApplyStep& step, CopyChanges& changes) {
  const Owners servers = readableServers(step.state);
  for (const MemberId server : servers) setServerData(step, server, ServerData::Known);
  for (std::uint32_t p = 0; p < step.state.partitions->partitionCount(); ++p) {
    step.spend(servers.size());
    changes.of(PartitionId(p)).add(servers, step.index);
    changes.gatheringOf(PartitionId(p)).mergeOwners();
  }
}

// Copies and releases so far were about the other service, and say nothing about the data of this one.
void mergeFollowedServers(ApplyStep& step) {
  CopyChanges changes(step, ChangeReason::Gathering);
  if (followed(step.state).empty() || !changes.byHooks()) return;
  const auto nodes = step.state.nodes;
  for (const auto& entry : nodes)
    if (entry.value->storeStart) setServerData(step, entry.value->spec.member, ServerData::Unknown);
  mergeServers(step, changes);  // rule MergeAnotherService
  for (std::uint32_t p = 0; p < step.state.partitions->partitionCount(); ++p)
    changes.gatheringOf(PartitionId(p)).keepAtFormerOwners();
  changes.commit();
}

void forgetLeftBehind(ApplyStep& step, MemberId member) {
  if (step.state.level < kServerGuardsLevel) return;
  step.spend(step.state.gatherings.size() / 4);
  CopyChanges changes(step, ChangeReason::StoreStart);
  for (const auto& entry : step.state.gatherings)
    if (contains(entry.value.leftBehind, member))
      changes.gatheringOf(entry.value.newest.partition).forgetLeftBehind(member);
  changes.commit();
}

}  // namespace clusterkit
