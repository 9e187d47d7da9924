// One command being applied: what all kinds of commands share. Internal to apply.
//
// Every command first checks all its conditions and then changes the state, so a refused command leaves no
// trace.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/term.hpp"
#include "cluster/apply/audit_view.hpp"
#include "cluster/apply/work_budget.hpp"
#include "cluster/model/command.hpp"
#include "cluster/model/event.hpp"
#include "cluster/model/outcome.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit {

struct ApplyStep {
  ClusterState& state;
  LogIndex index;
  Term term;
  WallTime now{};                  // the command's stamp, never below an earlier one
  std::vector<EventBody>& events;  // in order; numbered at the end of the step
  bool nodesChanged = false;       // health has to be computed anew
  std::string_view by = {};        // who asked for the command
  WorkBudget* budget = nullptr;
  WallTime stamp{};  // as the leader wrote it, also if that is below `now`; 0: it knew no time
  // followApplications() looks at these nodes. The value is the application's address before the change.
  std::map<NodeId, std::string> changedApplications = {};

  HashSeed seed() const { return state.facts->seed; }
  // A loop whose length depends on the state calls this, or emit(), in each iteration. Both may throw.
  void spend(std::uint64_t units = 1) const {
    if (budget != nullptr) budget->spend(units);
  }
  // Call this before a loop that only looks at the member's partitions.
  void spendOnPartitionsOf(MemberId member) const { spend(state.partitions->countOwnedBy(member) / 4); }
  void emit(EventBody event) {
    spend();
    events.push_back(std::move(event));
  }
};

// Below feature level 6, the state hash covers `message`. To reword one, keep the old text for those levels
// (tests/formats/refusal_texts_test.py).
inline Outcome refused(OutcomeCode code, std::string message, std::uint64_t version = 0) {
  return {code, {}, version, std::move(message)};
}

// For a command that learns only on its way that it must be refused. The copy shares everything with the state.
struct Savepoint {
  explicit Savepoint(const ApplyStep& step) : state(step.state), told(step.events.size()) {}
  void rollBack(ApplyStep& step) const {
    step.state = state;
    step.events.erase(step.events.begin() + static_cast<std::ptrdiff_t>(told), step.events.end());
  }

  ClusterState state;
  std::size_t told;  // number of events
};

// --- Nodes (apply_nodes.cpp) ---

// Stores the record under both keys, keeps the services in step and tells of their changes.
void putNode(ApplyStep& step, std::shared_ptr<const NodeRecord> node);
// Forgets the record and its services; owners are not touched.
void dropNode(ApplyStep& step, const NodeRecord& node);
void putDeparted(ApplyStep& step, const DepartedNode& node);
// Empty, or why such a node cannot be stored.
std::string checkNodeSpec(const ClusterState& state, const NodeSpec& spec);
// A sign of life is never in the future and never goes back.
WallTime laterSeen(const ApplyStep& step, WallTime known, WallTime told);
// The node's last sign of life, given what the leader told; told nothing, a node that nobody suspected was
// seen just now.
WallTime lastSign(const ApplyStep& step, const NodeRecord& node, WallTime told);

// Takes a node out for good and tells of it: tombstone, owners, moves. (apply_status.cpp)
void takeOut(ApplyStep& step, std::shared_ptr<const NodeRecord> node, LeaveReason reason);

struct OwnedPartitions {
  std::vector<PartitionId> asPrimary, asReplica;
  std::vector<PartitionId> all() const;  // ascending
};
OwnedPartitions ownedBy(const ClusterState& state, MemberId member);

// --- Services (apply_fixed_services.cpp, apply_service.cpp, store_service.cpp) ---

// The services that a node's configuration names now are those of `node`, and before were those of `before` (null: none).
void takeFixedServices(ApplyStep& step, const NodeRecord* before, const NodeRecord& node);
// A node goes, and all its services with it.
void dropServices(ApplyStep& step, const NodeRecord& node);
// The node's own condition was another one before this step: its services may pass or fail because of that.
void nodeConditionChanged(ApplyStep& step, const NodeId& node, CheckStatus before);
// Readers of the services of a node are to look again: it has another address, say.
void markServicesOf(ApplyStep& step, const NodeId& node);
// Emits `updated` for the instances that take their address from `node`, whose host has changed. It skips those
// that are new or differ from `before`, the services at the start of the change, because they have had an event.
void emitNewAddressOf(ApplyStep& step, const NodeId& node, const PersistentMap<ServicePointer>& before);
// Stores the record and tells of what has changed; removes it, and tells of that.
void storeService(ApplyStep& step, ServiceRecord service);
void removeService(ApplyStep& step, ServicePointer service);
// Stores a record that differs from `before` only in its checks' outputs. It keeps its version, and there is
// no event.
void storeOutputs(ApplyStep& step, ServicePointer before, ServiceRecord service);
// Replaces a cluster-wide instance by `service`, whose node does not have its ID.
void moveService(ApplyStep& step, ServicePointer before, ServiceRecord service);
void removeServicesOf(ApplyStep& step, const NodeId& node);
// Registers a parked service again, whatever the quota says: it has counted all the time.
void returnService(ApplyStep& step, ServiceRecord parked);
// Those of all configurations: from feature level 1 on they are stored. They have been told of before.
void storeServicesOfNodes(ApplyStep& step);
// The services of a node that a recovery takes out come back with it. (apply_parked_services.cpp)
void parkServices(ApplyStep& step, const NodeId& node);
void unparkServices(ApplyStep& step, const NodeId& node);
std::vector<ServicePointer> takeParkedServices(ClusterState& state, const NodeId& node);
// From feature level 5 on, gives the cluster-wide instances of a node to other nodes. Call it before the node
// is removed or gets the status `next`.
void moveClusterWideServices(ApplyStep& step, const NodeRecord& node, NodeStatus next);

// --- The followed service (apply_application.cpp) ---

// Without handoff = safe: if the first of `successors` lacks the followed service, moves an owner whose
// service passes to the front. The leader would promote that owner a moment later, and requests would fail
// until then. `successors` must not be empty.
void preferService(const ClusterState& state, PartitionId partition, std::span<MemberId> successors);
// Records that a service has changed or is gone, in case it is the followed one.
void noteServiceChange(ApplyStep& step, const ServiceRecord& service);
// Updates NodeRecord::application after those changes, and the partitions of the nodes. Every command ends with it.
void followApplications(ApplyStep& step);
// Does the same for all nodes, and forgets which of them have had the service.
void followAnotherService(ApplyStep& step);
// Orders a node's application to copy what it may have missed, unless it cannot serve. A server at a new
// address (MayDiffer) may be empty, so it leaves the in-sync set even if no other owner is known to work.
enum class ServerIdentity : std::uint8_t { Same, MayDiffer };
void applicationCatchesUp(ApplyStep& step, MemberId member, ServerIdentity server = ServerIdentity::Same);

// --- Values (apply_values.cpp) ---

// Writes one that was checked, and tells of it. `ttl` 0: it has none from now on.
void storeValue(ApplyStep& step, const std::string& key, const SharedText& bytes, Duration ttl);
// Deletes one that is there, with its lock, and tells of it. The lock delay applies unless the holder of the
// lock deletes the value.
enum class ValueEnd : std::uint8_t { Deleted, DeletedByHolder, Expired };
void eraseValue(ApplyStep& step, const std::string& key, ValueEnd end = ValueEnd::Deleted);
// Why there can be no such value; none: there can.
std::optional<Outcome> badValue(std::string_view key, std::string_view bytes, Duration ttl);
// Why the fence does not hold; none: it does, or there is none.
std::optional<Outcome> fenced(const ClusterState& state, const std::optional<Fence>& fence);
// Why there can be no value under this key; none: there can.
std::optional<Outcome> badKey(std::string_view key);
// Why a value that had one weight cannot have the other; none: it can.
std::optional<Outcome> overQuota(const ClusterState& state, std::uint64_t before, std::uint64_t weight);

// --- What clients of Consul keep (consul/) ---

void eraseConsulValue(ApplyStep& step, const std::string& key);
// Another session holds it, or none: who waits for a change of it is to look.
void touchConsulValue(ApplyStep& step, const std::string& key);
void dropQueriesOf(ApplyStep& step, const std::string& session);

// --- Partitions (apply_partitions.cpp) ---

// Changes owners and epochs, and the health and the history that follow from them. Tells nobody.
void setOwners(ApplyStep& step, std::vector<OwnerChange> changes, ChangeReason reason,
               EpochRise rise = EpochRise::WhereOwnersDiffer);
// These take a partition out of the health's counts before it changes, and count it again afterwards.
void uncountHealth(ClusterState& state, PartitionId partition);
void countHealth(ClusterState& state, PartitionId partition);
// The history of every partition gets its present owners.
void markOwnerHistory(ApplyStep& step, HistoryMark mark);
// Takes the member (whose node had this id) out of every owner list and tells of it.
void stripOwner(ApplyStep& step, MemberId member, const NodeId& id);
// A node is back and may lack something, without handoff = safe: the other live owners of its partitions come before
// it, and it is told to copy from them unless it is held back.
void serveAfterOthers(ApplyStep& step, MemberId member);
// Without handoff = safe: tells a node to copy the partitions of which it is a replica.
void copyToReplica(ApplyStep& step, MemberId member);
// Tells of owners that have changed without anything to copy.
void emitOwners(ApplyStep& step, PartitionId partition, NodeId oldPrimary, ChangeReason reason);
// Why these reorderings cannot be made; empty when they can. `gone` counts as not live.
std::string checkPromotions(const ClusterState& state, const std::vector<OwnerChange>& changes,
                            MemberId gone);
void promote(ApplyStep& step, const std::vector<OwnerChange>& changes);
// A promotion for each partition whose primary is not live while another owner is: the wished one where it fits the map.
std::vector<OwnerChange> fittingPromotions(const ClusterState& state, const std::vector<OwnerChange>& wished);
// The partitions that this member owns and no other live node holds; ascending.
std::vector<PartitionId> lastCopiesAt(const ClusterState& state, MemberId member);
// Live holders, in the order of `owners`; without `copyTo` unless only that is left. Those whose application is
// out of service are named only if no other holder is left.
std::vector<NodeId> copySources(const ClusterState& state, const Owners& owners, MemberId copyTo);
std::string listPartitions(
    const std::vector<PartitionId>& partitions);  // "partition-1, partition-2 and 5 more"

// --- Pins (apply_pins.cpp) ---

// After these partitions have got their new owners.
void notePinsReached(ApplyStep& step, const std::vector<OwnerChange>& changes);
void dropPinsTo(ApplyStep& step, const NodeId& node);

// --- Rebalance (apply_moves.cpp) ---

// Ends the moves that can no longer succeed because the member is not live any more or is gone.
void dropMovesTo(ApplyStep& step, MemberId member);
// Tells of the end once nothing is pending and no hand-over runs.
void completeIfDone(ApplyStep& step);
// These settings of rebalancing count from now on; they were checked. (apply_policy.cpp)
void setPolicy(ApplyStep& step, RebalancePolicy policy);
// The cluster has another mode from now on. No rebalance is under way, unless there was no policy yet and its mode
// is the new one. (apply_copies.cpp)
void changeHandoffMode(ApplyStep& step, HandoffMode after);
// `no_whole_owner = promote` counts for partitions that wait already.
void promoteWhatWaits(ApplyStep& step);

// --- The commands ---

Outcome applyBody(ApplyStep& step, const CreateCluster& command);
Outcome applyBody(ApplyStep& step, const AddNode& command);
Outcome applyBody(ApplyStep& step, const RejoinNode& command);
Outcome applyBody(ApplyStep& step, const ReadmitNode& command);
Outcome applyBody(ApplyStep& step, const UpdateNode& command);
Outcome applyBody(ApplyStep& step, const SetNonVoter& command);
Outcome applyBody(ApplyStep& step, const SetNodeStatus& command);
Outcome applyBody(ApplyStep& step, const DrainNode& command);
Outcome applyBody(ApplyStep& step, const UndrainNode& command);
Outcome applyBody(ApplyStep& step, const RemoveNode& command);
Outcome applyBody(ApplyStep& step, const AnnounceLeader& command);
Outcome applyBody(ApplyStep& step, const StartRebalance& command);
Outcome applyBody(ApplyStep& step, const BeginMoves& command);
Outcome applyBody(ApplyStep& step, const FinishHandoffs& command);
Outcome applyBody(ApplyStep& step, const ReportPartitionReady& command);
Outcome applyBody(ApplyStep& step, const ReportPartitionsReady& command);
Outcome applyBody(ApplyStep& step, const ControlRebalance& command);
Outcome applyBody(ApplyStep& step, const PromoteReplicas& command);
Outcome applyBody(ApplyStep& step, const SetValue& command);
Outcome applyBody(ApplyStep& step, const DeleteValue& command);
Outcome applyBody(ApplyStep& step, const SetSinkCursor& command);
Outcome applyBody(ApplyStep& step, const RecoverCluster& command);
Outcome applyBody(ApplyStep& step, const RaiseLevel& command);
Outcome applyBody(ApplyStep& step, const MigrateCluster& command);
Outcome applyBody(ApplyStep& step, const StartStore& command);
Outcome applyBody(ApplyStep& step, const AnnounceStart& command);
Outcome applyBody(ApplyStep& step, const AnnounceStop& command);
Outcome applyBody(ApplyStep& step, const GiveUpWaiting& command);
Outcome applyBody(ApplyStep& step, const TransferLeadership& command);
Outcome applyBody(ApplyStep& step, const AdjustClock& command);

// --- Audit (apply_audit.cpp) ---

// What the command is about, as it is now; nothing for what no operator does.
std::optional<AuditView> auditView(const ClusterState& state, const CommandBody& command);
// Tells what the applied command has changed, before the events that follow from it.
void tellAdminAction(ApplyStep& step, const CommandBody& command, const AuditView& before);

// --- Idempotency (apply_idempotency.cpp) ---

// The outcome of a request that is known or must not be applied; none: apply it.
std::optional<Outcome> findRepeated(const ClusterState& state, const Idempotency& request,
                                    std::uint64_t digest);
void rememberOutcome(ApplyStep& step, const Idempotency& request, std::uint64_t digest,
                     const Outcome& outcome);
// Those that are beyond `idempotencyRetain`; many at once would hold the cluster up.
void forgetOutcomes(ApplyStep& step);

}  // namespace clusterkit
