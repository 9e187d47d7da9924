#include "facade/cluster_health.hpp"

#include <algorithm>
#include <set>
#include <unordered_set>

#include "cluster/codec/event_json.hpp"
#include "cluster/codec/upgrade.hpp"
#include "cluster/model/restored_owners.hpp"
#include "cluster/model/services.hpp"
#include "cluster/replication/cluster_clock.hpp"
#include "facade/application_health.hpp"

namespace clusterkit::facade {
namespace {

std::string notYetInCluster(const NodeView& node) {
  const std::string known = "this node is not yet part of a cluster";
  return node.waitsFor.empty() ? known : known + ": " + node.waitsFor;
}

std::string ageText(const NodeView& node) {
  const auto age = node.age();
  if (!age || *age < std::chrono::seconds(1)) return "";
  return "; what this node shows of the others is " + std::to_string(age->count() / 1000) + " s old";
}

std::string clockText(const std::string& whose, Duration ahead) {
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(std::chrono::abs(ahead)).count();
  return "the clock of " + whose + " is " + std::to_string(seconds) + " s " +
         (ahead > Duration() ? "ahead of" : "behind") + " the others; synchronize it with NTP";
}

// Describes the conditions that the leader reports for the nodes, and the offset of this node's own clock.
std::vector<std::string> newsOf(const ClusterState& state, const NodeView& node) {
  std::vector<std::string> reasons;
  const auto nameOf = [&state](MemberId member) { return "node " + std::string(state.nodeIdOf(member)); };
  for (const MemberId member : node.news.fullDisks)
    if (member != node.member) reasons.push_back("the disk of " + nameOf(member) + " is full");
  for (const SlowDisk& disk : node.news.slowDisks)
    if (disk.node != node.member) reasons.push_back(describeSlowDisk(nameOf(disk.node), disk.delay));
  for (const MemberId member : node.news.stalledNodes)
    if (member != node.member && !node.stall)
      reasons.push_back(nameOf(member) + " does not complete requests");
  for (const HeldNode& held : node.news.heldBack)
    reasons.push_back(nameOf(held.node) + " gets no further partitions until " + rfc3339Seconds(held.until) +
                      ": it went down too often");
  for (const WrongClock& clock : node.news.wrongClocks)
    if (clock.node != node.member) reasons.push_back(clockText(nameOf(clock.node), clock.ahead));
  if (std::chrono::abs(node.clockAhead) > ClusterClock::kTolerated)
    reasons.push_back(clockText("this node", node.clockAhead));
  return reasons;
}

// Returns an empty string unless the followed service is out of service on this live node.
std::string applicationProblem(const ClusterState& state, const NodeRecord& node) {
  if (followed(state).empty()) return {};
  const std::string service = "service " + std::string(followed(state));
  if (!node.sharesServerWith.empty()) return service + " has the address of " + node.sharesServerWith;
  if (node.application == ApplicationStatus::Maintenance) return service + " is in maintenance";
  for (const ServiceView& instance : findInstances(state, {.service = followed(state), .node = node.spec.id}))
    if (instance.status == CheckStatus::Critical) return service + " fails a check";
  return node.application == ApplicationStatus::Failed ? service + " is deregistered" : "";
}

}  // namespace

std::string_view raftStateName(ConsensusRole role) {
  switch (role) {
    case ConsensusRole::Leader: return "Leader";
    case ConsensusRole::Follower: return "Follower";
    case ConsensusRole::Candidate: return "Candidate";
    case ConsensusRole::Learner: return "Learner";
    case ConsensusRole::Removed: return "Shutdown";
    case ConsensusRole::NotStarted: break;
  }
  return "not_initialized";
}

std::uint32_t livePrimariesOf(const ClusterState& state) {
  std::unordered_set<MemberId> live;
  for (const auto& entry : state.nodes)
    if (isLive(entry.value->status)) live.insert(entry.value->spec.member);
  std::uint32_t count = 0;
  for (std::uint32_t p = 0; p < state.partitions->partitionCount(); ++p)
    if (live.contains(state.partitions->primaryOf(PartitionId(p)))) ++count;
  return count;
}

std::string stallText(const ClusterState& state, const Membership& membership, const NodeView& node) {
  if (!node.stall) return "";
  const auto nodeId = [&state](MemberId member) { return std::string(state.nodeIdOf(member)); };
  return describeStall(*node.stall,
                       {node.member, membership.leader, nodeId, node.engine ? node.engine->name : ""});
}

void writeServing(JsonText& json, const ClusterState& state, const Membership& membership,
                  const NodeView& node) {
  if (!node.stall && node.diskDelay == Duration()) return;
  json.key("serving").beginObject().flag("stalled", node.isStalled());
  if (node.stall) {
    json.flag("writes_wait", node.stall->writes).flag("reads_wait", node.stall->reads);
    json.key("waits_for").beginArray();
    for (const Wait& wait : node.stall->waits) {
      json.beginObject().field("cause", wordOf(wait.cause));
      if (wait.node) json.field("node", state.nodeIdOf(wait.node));
      json.endObject();
    }
    json.endArray().field("message", stallText(state, membership, node));
  }
  if (node.diskDelay > Duration())
    json.key("disk_delay_ms")
        .integer(std::chrono::duration_cast<std::chrono::milliseconds>(node.diskDelay).count());
  json.endObject();
}

std::optional<std::string> whyNotReady(const ClusterState& state, std::uint32_t livePrimaries,
                                       const Membership& membership, const NodeView& node) {
  if (!node.problem.empty()) return node.problem;
  if (node.engineStopsWrites()) return node.engine->text;
  if (!state.exists()) return notYetInCluster(node);
  if (isMigrating(state)) return migrationText(state);
  if (!membership.leader) return "no leader is known";
  if (node.storeFull && node.appliedIndex < node.commitIndex)
    return "the disk of this node is full; it receives no new writes";
  if (node.isStalled()) return stallText(state, membership, node);
  if (node.doubtsSeeds && state.nodes.size() == 1) return kDoubtsSeeds;
  if (!node.caughtUp) return "this node is catching up with the cluster";
  // Until the cluster learns of the restart, the state shows this node as it was before it stopped, even as
  // the primary of partitions that other nodes serve by now.
  const NodeRecord* record = state.findNode(node.member);
  if (record != nullptr && record->spec.boot < node.boot)
    return "the cluster does not know yet that this node has started again";
  // After a restore, the operator waits for the first node before starting the owners that it waits for.
  if (livePrimaries < state.partitions->partitionCount() && countAwaitedOwners(state) == 0)
    return "cluster not ready: some partitions have no live primary";
  return std::nullopt;
}

// Returns the nodes whose return some partition waits for, because no other owner is in sync.
std::set<std::string> awaitedOwners(const ClusterState& state) {
  std::set<std::string> ids;
  for (const auto& entry : state.copies) {
    const Owners& whole = entry.value.whole;
    const auto lives = [&state](MemberId member) { return state.canServe(member); };
    if (std::any_of(whole.begin(), whole.end(), lives)) continue;
    for (const MemberId member : whole) ids.emplace(state.nodeIdOf(member));
  }
  return ids;
}

std::vector<std::string> healthReasons(const ClusterState& state, const Membership& membership,
                                       const NodeView& node) {
  std::vector<std::string> reasons;
  const ClusterHealth& health = state.health;
  if (!node.problem.empty()) reasons.push_back(node.problem);
  if (node.engineStopsWrites()) reasons.push_back(node.engine->text);
  reasons.insert(reasons.end(), node.warnings.begin(), node.warnings.end());
  if (node.storeFull) reasons.push_back("the disk of this node is full; writes wait for space");
  if (node.diskDelay > Duration()) reasons.push_back(describeSlowDisk("this node", node.diskDelay));
  // A missing leader and a problem of the engine have lines of their own.
  if (node.stall && membership.leader && !node.engineStopsWrites())
    reasons.push_back(stallText(state, membership, node));
  if (!state.exists()) reasons.push_back(notYetInCluster(node));
  if (isMigrating(state)) reasons.push_back(migrationText(state));
  if (!membership.leader) reasons.push_back("no leader is known" + ageText(node));
  const std::vector<std::string> news = newsOf(state, node);
  reasons.insert(reasons.end(), news.begin(), news.end());
  if (!membership.quorumOutside && membership.members.size() > 1 &&
      disksPerWriteNow(state, membership, node) == 1U)
    reasons.push_back("each write is on one disk only, until another node is up");
  for (const std::string& id : health.unhealthyNodeIds) reasons.push_back("node " + id + " does not respond");
  for (const auto& entry : state.nodes)
    if (isLive(entry.value->status) && isOutOfService(entry.value->application) &&
        health.status != HealthStatus::Healthy)
      reasons.push_back(applicationProblem(state, *entry.value) + " on node " + entry.key);
  if (health.partitionsOffline > 0) {
    reasons.push_back(std::to_string(health.partitionsOffline) + " partitions have no live owner");
  }
  if (health.partitionsUnderReplicated > 0) {
    reasons.push_back(std::to_string(health.partitionsUnderReplicated) +
                      " partitions have fewer live owners than the replication factor");
  }
  const std::vector<std::string> ofStores = applicationProblems(state);
  reasons.insert(reasons.end(), ofStores.begin(), ofStores.end());
  for (const std::string& id : awaitedOwners(state))
    reasons.push_back("only node " + id +
                      " has all writes of some partitions; they wait for it (handoff = safe)");
  if (isSafe(state) && !state.unproven.empty())
    reasons.push_back(std::to_string(state.unproven.size()) +
                      " partitions may lack writes: no in-sync owner was left");
  return reasons;
}

HealthStatus healthSeenBy(const ClusterState& state, const Membership& membership, const NodeView& node) {
  if (!membership.leader || isMigrating(state) || node.engineStopsWrites() || node.isStalled())
    return HealthStatus::Critical;
  const bool slow =
      node.diskDelay > Duration() || !node.news.slowDisks.empty() || !node.news.stalledNodes.empty();
  const bool writesLack = node.storeFull || node.stall || slow || !node.news.fullDisks.empty() ||
                          !failedApplications(state).empty();
  return writesLack ? std::max(state.health.status, HealthStatus::Degraded) : state.health.status;
}

std::optional<std::size_t> disksPerWriteNow(const ClusterState& state, const Membership& membership,
                                            const NodeView& node) {
  if (membership.quorumOutside) {
    if (!node.engine || node.engine->copies == 0) return std::nullopt;
    return node.engine->copies;
  }
  std::size_t live = 0;
  for (const Member& member : membership.members) live += state.isLiveMember(member.peer.member) ? 1 : 0;
  return disksPerWrite(membership.all(MemberKind::Voter).size(), live);
}

std::optional<NoPartitions> whyNoPartitions(const ClusterState& state, const NodeRecord& node,
                                            const NodeConditions& news) {
  if (node.status != NodeStatus::Active || node.drainRequested) return std::nullopt;
  for (const HeldNode& held : news.heldBack)
    if (held.node == node.spec.member) return NoPartitions{"it went down too often", held.until};
  if (reportsForItself(state.findStore(node.spec.member)) && !storeWorks(state, node.spec.member))
    return NoPartitions{"its application store has failed", std::nullopt};
  if (const std::string problem = applicationProblem(state, node); !problem.empty())
    return NoPartitions{"its " + problem, std::nullopt};
  return std::nullopt;
}

void writeNoPartitions(JsonText& json, const NoPartitions& none) {
  json.key("no_partitions").beginObject().field("reason", none.reason);
  if (none.until) json.field("until", rfc3339(*none.until));
  json.endObject();
}

}  // namespace clusterkit::facade
