// A cluster begins; nodes arrive, come back and change.
#include <algorithm>

#include "cluster/apply/apply_copies.hpp"
#include "cluster/apply/apply_old_results.hpp"
#include "cluster/apply/apply_restored_owners.hpp"
#include "cluster/apply/apply_step.hpp"
#include "cluster/apply/apply_tracking.hpp"
#include "cluster/codec/collections.hpp"
#include "cluster/codec/upgrade.hpp"
#include "cluster/model/services.hpp"
#include "cluster/settings/policy_options.hpp"

namespace clusterkit {
namespace {

// From this level on, a node's record names its services with checks, which begin as critical.
constexpr FeatureLevel kCheckedServicesLevel = 3;

using std::chrono::duration_cast;
using std::chrono::milliseconds;

// Told as the rebalance that it is, so that a reader of events alone knows every owner from the beginning.
void assignAllTo(ApplyStep& step, const NodeSpec& node) {
  const std::uint32_t count = step.state.facts->partitionCount;
  std::vector<OwnerChange> changes;
  for (std::uint32_t p = 0; p < count; ++p) changes.push_back({PartitionId(p), {node.member}});
  setOwners(step, std::move(changes), ChangeReason::InitialAssignment);
  const RebalanceStart start{step.index, RebalanceTrigger::NodeJoin, node.id, count, {node.id}};
  step.emit(start);
  for (std::uint32_t p = 0; p < count; ++p) {
    const PartitionId partition(p);
    step.emit(PartitionChange{partition,
                              {},
                              node.id,
                              ChangeReason::InitialAssignment,
                              {},
                              node.id,
                              step.state.partitions->epochOf(partition)});
  }
  step.emit(RebalanceComplete{start, {}, RebalanceOutcome::Completed});
}

// What is known of the node from before: of its record, or of its removal.
struct EarlierLife {
  std::uint64_t incarnation = 0;
  WallTime joinedAt{}, lastSeenAt{};
  std::vector<PartitionId> partitions;
  bool stoppedCleanly = false;
};

// Older nodes skip these fields, so they must have no effect while one of them may be a member.
NodeSpec specAtLevel(FeatureLevel level, NodeSpec spec) {
  if (level < kCheckedServicesLevel) spec.checkedServices.clear();
  spec.declinesVote = false;
  return spec;
}

bool isNonVoter(const ClusterState& state, const NodeSpec& announced) {
  return state.level >= kNonVoterLevel && announced.declinesVote;
}

std::shared_ptr<const NodeRecord> newLife(const ApplyStep& step, const NodeSpec& spec, NodeStatus status,
                                          const EarlierLife& before,
                                          const std::vector<StartMarker>& startMarkers = {}) {
  NodeRecord node;
  node.spec = specAtLevel(step.state.level, spec);
  node.nonVoter = isNonVoter(step.state, spec);
  node.status = status;
  node.incarnation = before.incarnation + 1;
  node.joinedAt = before.incarnation > 0 ? before.joinedAt : step.now;
  node.lastSeenAt = step.now;
  node.startMarkers = startMarkers;
  return std::make_shared<const NodeRecord>(std::move(node));
}

void emitRejoin(ApplyStep& step, std::shared_ptr<const NodeRecord> node, const EarlierLife& before) {
  const auto offline = duration_cast<milliseconds>(step.now - before.lastSeenAt);
  step.emit(
      NodeRejoin{std::move(node), offline, before.lastSeenAt, before.partitions, before.stoppedCleanly});
}

// The same id with a new data folder: the old member is gone for good. So are the copies that it held, unless
// its store can confirm them.
void replaceMember(ApplyStep& step, const NodeRecord& old, const AddNode& command) {
  const MemberId oldMember = old.spec.member;
  const EarlierLife before{old.incarnation, old.joinedAt, lastSign(step, old, command.lastSeenAt),
                           old.partitionsBeforeLeave};
  const auto node = std::make_shared<NodeRecord>(
      *newLife(step, command.node, NodeStatus::Joining, before, old.startMarkers));
  node->dataHooks = old.dataHooks;
  node->condition = old.condition;
  node->unmerged = old.unmerged;
  emitRejoin(step, node, before);
  put(step.state.tombstones, step.seed(), {oldMember, step.index});
  for (const ServiceSpec& offered : command.node.services)
    if (const ServiceRecord* service = findService(step.state, old.spec.id, idOnNode(offered)))
      parkConfiguredChecks(step, *service);
  moveClusterWideServices(step, old, NodeStatus::Left);
  dropNode(step, old);
  putNode(step, node);
  if (tracksStores(step.state))
    storeChangesMember(step, oldMember, command.node);
  else if (step.state.tracksCopies)
    trackNewMember(step, oldMember, command.node);
  else
    stripOwner(step, oldMember, command.node.id);
  dropMovesTo(step, oldMember);
  completeIfDone(step);
}

Outcome addUnknownMember(ApplyStep& step, const AddNode& command) {
  ClusterState& state = step.state;
  const NodeSpec& spec = command.node;
  if (const NodeRecord* old = state.findNode(spec.id)) {
    if (isLive(old->status)) {
      return refused(OutcomeCode::DuplicateNode, "node id " + spec.id + " is in use by a live node at " +
                                                     old->spec.httpAddress + " with another data folder");
    }
    replaceMember(step, *old, command);
    return {};
  }
  if (const DepartedNode* departed = state.departed.find(spec.id)) {
    const EarlierLife before{departed->incarnation, departed->joinedAt,
                             laterSeen(step, departed->lastSeenAt, command.lastSeenAt),
                             departed->partitionsBeforeLeave};
    const auto node = newLife(step, spec, NodeStatus::Joining, before, departed->startMarkers);
    emitRejoin(step, node, before);
    const DepartedNode record = *departed;
    state.departed.erase(spec.id);
    putNode(step, node);
    unparkServices(step, spec.id);
    // A node is removed automatically only after others have taken over all its copies.
    if (tracksStores(state) && !record.automatic) storeMayReturn(step, spec, before.partitions);
    restoredOwnerReturns(step, spec.member, record);
    return {};
  }
  if (state.nodes.size() >= kMaxNodes) {
    return refused(OutcomeCode::InvalidArgument, "a cluster may have 10000 nodes");
  }
  const auto node = newLife(step, spec, NodeStatus::Joining, {});
  step.emit(NodeJoin{node, static_cast<std::uint32_t>(state.liveNodeCount() + 1), NodeJoin::Kind::Join});
  putNode(step, node);
  return {};
}

// One that was Down and owns nothing any more, or never did, has no copies to go on with: like a new one it
// gets some once it has the log.
NodeStatus statusAfterReturn(const ClusterState& state, const NodeRecord& node) {
  if (node.status == NodeStatus::Joining || node.status == NodeStatus::Left) return NodeStatus::Joining;
  if (node.status == NodeStatus::Down && !state.partitions->ownsAny(node.spec.member))
    return NodeStatus::Joining;
  return node.drainRequested ? NodeStatus::Draining : NodeStatus::Active;
}

bool ordersCopiesOnReturn(const ClusterState& state) {
  if (state.tracksCopies) return false;  // The node's condition and the runs of its hooks decide that.
  return state.level >= kApplicationLevel ? !isSafe(state) : movesAtOnce(state);
}

Outcome returnOf(ApplyStep& step, const NodeRecord& old, const RejoinNode& command) {
  const NodeSpec& spec = command.node;
  const bool sameRun = spec.boot != 0 && spec.boot == old.spec.boot;
  if (sameRun && isLive(old.status)) return {};  // an announcement repeated
  NodeRecord node = old;
  const EarlierLife before{
      old.incarnation, old.joinedAt, lastSign(step, old, command.lastSeenAt),
      isLive(old.status) ? ownedBy(step.state, spec.member).all() : old.partitionsBeforeLeave,
      old.stopping && !sameRun};
  const bool onlyDaemon = isLive(old.status) && announcesStarts(step.state, old);
  if (before.stoppedCleanly) {
    node.stopping = false;
    if (!node.drainRequested) node.primariesBeforeDrain.clear();
  }
  node.spec = specAtLevel(step.state.level, spec);
  // The leader announces the return of the same run with the stored record, which lacks declinesVote.
  if (!sameRun) node.nonVoter = isNonVoter(step.state, spec);
  if (!sameRun && node.leaving) node.drainRequested = node.leaving = false;
  node.status = statusAfterReturn(step.state, node);
  node.incarnation = old.incarnation + 1;
  node.lastSeenAt = step.now;
  node.absentSince = {};
  node.heldBack = onlyDaemon ? old.heldBack : command.heldBack;
  node.unverified |= !sameRun && needsVerification(step.state, spec.member);
  node.partitionsBeforeLeave.clear();
  const auto record = std::make_shared<const NodeRecord>(std::move(node));
  const bool wasLive = isLive(old.status), wasHeldBack = old.heldBack;
  emitRejoin(step, record, before);
  if (!sameRun && !wasLive) forgetCheckResults(step, spec.id);
  putNode(step, record);
  followApplications(step);
  if (before.stoppedCleanly && wasLive && step.state.tracksCopies) trackEndOfStop(step, spec.member);
  if (onlyDaemon) return {};
  // A store that restarts with its node says so itself. An unmodified server may have restarted unnoticed.
  if (const StoreRecord* store = step.state.findStore(spec.member); wasLive && store && store->byHooks)
    applicationCatchesUp(step, spec.member);
  if (isSafe(step.state) && !wasLive) nodeCameBack(step, spec.member);
  if (isSafe(step.state) && wasLive && wasHeldBack && !command.heldBack) nodeIsReadmitted(step, spec.member);
  if (ordersCopiesOnReturn(step.state)) applicationCatchesUp(step, spec.member);
  return {};
}

// Checks what both kinds of announcement share; the node's record when the member is known.
std::optional<Outcome> checkAnnouncement(const ClusterState& state, const NodeSpec& spec) {
  if (std::string fault = checkNodeSpec(state, specAtLevel(state.level, spec)); !fault.empty()) {
    return refused(OutcomeCode::InvalidArgument, std::move(fault));
  }
  if (state.tombstones.find(BigEndianKey(spec.member))) {
    return refused(OutcomeCode::MemberRemoved, "the data folder of node " + spec.id +
                                                   " belongs to a removed member; start with an empty one");
  }
  const NodeRecord* known = state.findNode(spec.member);
  if (known && known->spec.id != spec.id) {
    return refused(OutcomeCode::DuplicateMember,
                   "the data folder of node " + spec.id + " belongs to node " + known->spec.id);
  }
  if (std::string fault = tooOld(state, spec); !fault.empty())
    return refused(OutcomeCode::UpgradeNeeded, std::move(fault));
  return std::nullopt;
}

}  // namespace

Outcome applyBody(ApplyStep& step, const CreateCluster& command) {
  ClusterState& state = step.state;
  std::string fault = checkFacts(command.facts);
  if (fault.empty()) fault = checkNodeSpec(state, command.firstNode);
  if (fault.empty() && command.policy) fault = checkPolicy(*command.policy);
  if (!fault.empty()) return refused(OutcomeCode::InvalidArgument, std::move(fault));
  ClusterFacts facts = command.facts;
  facts.createdAt = step.now;
  state.facts = std::make_shared<const ClusterFacts>(facts);
  state.level = command.level;
  state.accessProtected = command.accessProtected;
  state.checksHost = command.checksHost;
  state.seedMaps(facts.seed);
  state.partitions = std::make_shared<const PartitionMap>(facts.partitionCount);
  const auto node = newLife(step, command.firstNode, NodeStatus::Active, {});
  step.emit(NodeJoin{node, 1, NodeJoin::Kind::Bootstrap});
  putNode(step, node);
  assignAllTo(step, node->spec);
  if (command.policy) setPolicy(step, *command.policy);
  return {};
}

Outcome applyBody(ApplyStep& step, const AddNode& command) {
  if (auto refusal = checkAnnouncement(step.state, command.node)) return *std::move(refusal);
  const NodeRecord* known = step.state.findNode(command.node.member);
  if (!known) return addUnknownMember(step, command);
  return returnOf(step, *known, {command.node, command.lastSeenAt, command.heldBack});
}

Outcome applyBody(ApplyStep& step, const RejoinNode& command) {
  if (auto refusal = checkAnnouncement(step.state, command.node)) return *std::move(refusal);
  const NodeRecord* known = step.state.findNode(command.node.member);
  if (!known)
    return refused(OutcomeCode::NotFound, "node " + command.node.id + " is not known with this data folder");
  return returnOf(step, *known, command);
}

Outcome applyBody(ApplyStep& step, const ReadmitNode& command) {
  const NodeRecord* known = step.state.findNode(command.member);
  if (!known) return refused(OutcomeCode::NotFound, "no such member in the cluster");
  if (known->incarnation != command.incarnation || !isLive(known->status))
    return refused(OutcomeCode::StaleNode, "node " + known->spec.id + " has gone down again");
  if (!known->heldBack) return {};
  NodeRecord node = *known;
  node.heldBack = false;
  putNode(step, std::make_shared<const NodeRecord>(std::move(node)));
  if (isSafe(step.state)) nodeIsReadmitted(step, command.member);
  if (ordersCopiesOnReturn(step.state) && step.state.canServe(command.member))
    copyToReplica(step, command.member);
  return {};
}

Outcome applyBody(ApplyStep& step, const UpdateNode& command) {
  if (auto refusal = checkAnnouncement(step.state, command.node)) return *std::move(refusal);
  const NodeRecord* known = step.state.findNode(command.node.member);
  if (!known)
    return refused(OutcomeCode::NotFound, "node " + command.node.id + " is not known with this data folder");
  NodeRecord node = *known;
  node.spec = specAtLevel(step.state.level, command.node);
  node.nonVoter = isNonVoter(step.state, command.node);
  if (*known == node) return {};
  putNode(step, std::make_shared<const NodeRecord>(std::move(node)));
  return {};
}

Outcome applyBody(ApplyStep& step, const SetNonVoter& command) {
  const NodeRecord* known = step.state.findNode(command.member);
  if (!known) return refused(OutcomeCode::NotFound, "no such member in the cluster");
  if (known->spec.boot != command.boot)
    return refused(OutcomeCode::StaleNode, "node " + known->spec.id + " has restarted");
  if (known->nonVoter == command.nonVoter) return {};
  NodeRecord node = *known;
  node.nonVoter = command.nonVoter;
  putNode(step, std::make_shared<const NodeRecord>(std::move(node)));
  return {};
}

}  // namespace clusterkit
