// What holds of every state that apply or a snapshot has made.
#pragma once

#include <set>
#include <string>

#include "base/text.hpp"
#include "cluster/codec/whole_history.hpp"
#include "cluster/consul/spelling_key.hpp"
#include "cluster/model/services.hpp"

namespace clusterkit {

inline bool isIndexed(const ClusterState& state) {
  const ServiceIndex& index = state.serviceIndex;
  std::size_t services = 0, checks = 0;
  for (const auto& entry : state.services) {
    services += entry.value->ofNode() ? 0 : 1;
    checks += entry.value->checks.size();
    for (const ServiceCheck& check : entry.value->checks)
      if (findCheck(state, entry.value->node, check.spec.id) != &check) return false;
  }
  std::set<std::string> changing;
  for (const ServiceSummary& one : listServices(state)) {
    changing.insert(one.service);
    if (index.changedAt.find(lostSpellingKey(one.service))) changing.insert(lostSpellingKey(one.service));
  }
  for (const auto& log : index.instanceChanges)
    if (log.weight == 0 || log.weight != findInstances(state, {log.key}).size()) return false;
  return index.byName.size() == services && index.byCheck.size() == checks &&
         index.changedAt.size() == changing.size();
}

inline std::string faultOfGroup(const ClusterState& state, const Group& group) {
  Group counted{group.name};
  std::string fault;
  state.forEachWorker(group.name, [&counted](const WorkerRecord& one) {
    ++counted.workers;
    counted.heldBack += one.heldBack.empty() ? 0U : 1U;
  });
  state.forEachPartition(group.name, [&](const GroupPartition& one) {
    const WorkerRecord* worker = state.findWorker(group.name, one.worker);
    counted.failing += one.isFailing() && !one.removed ? 1U : 0U;
    if ((worker == nullptr) != (one.state == GrantState::Free)) fault = "a partition has the wrong worker";
    if (worker != nullptr && one.isGranted() && worker->status == WorkerStatus::Absent)
      fault = "a grant has no run";
    if (worker != nullptr && !one.isGranted() && worker->takesPartitions())
      fault = "a partition waits in vain";
    if (worker != nullptr && !state.partitionsByWorker.find(keyAtWorker(one)))
      fault = "a grant is not indexed";
    if (one.removed && one.state != GrantState::Releasing) fault = "a removed partition stays";
    if (one.removed) return;
    ++counted.partitions;
    counted.granted += one.isGranted() ? 1 : 0;
    counted.releasing += one.state == GrantState::Releasing ? 1 : 0;
    counted.reserved += one.state == GrantState::Reserved ? 1 : 0;
  });
  const auto counts = [](const Group& of) {
    return std::array{of.workers,  of.partitions, of.granted, of.releasing,
                      of.reserved, of.failing,    of.heldBack};
  };
  return counts(counted) == counts(group) ? fault : "the counts of a group are wrong";
}

inline std::string faultOfGroups(const ClusterState& state) {
  for (const auto& group : state.groups)
    if (std::string fault = faultOfGroup(state, group.value); !fault.empty()) return fault;
  for (const auto& entry : state.groupPartitions)
    if (!state.groups.find(entry.value->group)) return "a partition has no group";
  for (const auto& entry : state.partitionsByWorker)
    if (state.findPartition(entry.value->group, entry.value->name) != entry.value.get())
      return "an old grant is indexed";
  return {};
}

inline std::string faultOfQueries(const ClusterState& state) {
  std::size_t named = 0, bound = 0;
  for (const auto& entry : state.queries) {
    const PreparedQuery& query = *entry.value;
    if (!query.session.empty() && !state.sessions.find(query.session))
      return "a query has outlived its session";
    bound += query.session.empty() ? 0 : 1;
    if (query.name.empty() && !query.isTemplate) continue;
    const QueryPointer* indexed = state.queryIndex.byName.find(lowered(query.name));
    if (indexed == nullptr || indexed->get() != &query) return "a name leads to another query";
    ++named;
  }
  const bool same = state.queryIndex.byName.size() == named && state.queryIndex.bySession.size() == bound;
  return same ? "" : "an old query is indexed";
}

// Empty, or the first thing that does not hold.
inline std::string faultOf(const ClusterState& state, bool withOwnerHistory = true) {
  const auto& map = *state.partitions;
  if (state.exists() && state.health != computeHealth(state))
    return "health is not what nodes and owners say";
  if (state.nodes.size() != state.nodesByMember.size()) return "a node is under one of its keys only";
  for (std::uint32_t p = 0; p < map.partitionCount(); ++p) {
    for (const MemberId owner : map.ownersOf(PartitionId(p))) {
      if (!state.findNode(owner)) return "an owner is no member";
    }
  }
  if (std::string fault = faultOfOwnerHistory(state); withOwnerHistory && !fault.empty()) return fault;
  const bool moves = !state.pendingMoves.empty() || !state.handoffs.empty();
  if (state.rebalance.has_value() != moves) return "moves and rebalance do not belong together";
  if (state.oldestEvent().value + state.events.size() != state.nextEvent.value) return "events have a gap";
  if (const auto* newest = state.olderEvents.last();
      newest != nullptr && BigEndianKey::read(newest->key) >= state.oldestEvent().value)
    return "an older event is still in the window";
  if (state.valueBytes() > state.facts->valueQuotaBytes) return "the values are over their quota";
  for (const auto& entry : state.valueTtls)
    if (!state.findValue(entry.key)) return "a ttl has no value";
  if (state.idempotency.size() != state.idempotencyOrder.size()) return "a result has no place in the order";
  if (state.retiredKeys.size() != state.retiredOrder.size()) return "a retired key has no place in the order";
  if (!isIndexed(state)) return "the services and their index are not the same";
  if (state.locks.size() != state.heldLocks.size()) return "a lock is not among those of its session";
  for (const auto& entry : state.locks)
    if (!state.sessions.find(entry.value.session) ||
        !(entry.value.space == LockSpace::Consul ? state.consulValues.find(entry.value.key) != nullptr
                                                 : state.findValue(entry.value.key) != nullptr))
      return "a lock has no session, or no value";
  for (const auto& entry : state.nodes) {
    const MemberId member = entry.value->spec.member;
    if (state.findNode(member) != entry.value.get()) return "a member id leads to another node";
    if (state.tombstones.find(BigEndianKey(member))) return "a member is a tombstone too";
  }
  if (std::string fault = faultOfQueries(state); !fault.empty()) return fault;
  return faultOfGroups(state);
}

}  // namespace clusterkit
