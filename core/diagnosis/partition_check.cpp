#include "diagnosis/partition_check.hpp"

#include <algorithm>

#include "diagnosis/application_check.hpp"
#include "diagnosis/cluster_queries.hpp"
#include "diagnosis/placement_check.hpp"
#include "diagnosis/rollback_check.hpp"

namespace clusterkit::diagnosis {
namespace {

bool hasFailedService(const ClusterResponse& cluster) {
  return std::ranges::any_of(cluster.nodes, [&](const NodeResponse& node) {
    return !isAway(node) && (cluster.failingAt.contains(node.id) ||
                             (!node.application.empty() && node.application != ApplicationStatus::Passing));
  });
}

std::string becauseOfService(const ClusterResponse& cluster) {
  return ", because service " + cluster.followed + " is not passing";
}

// Returns the end of a sentence, or "" if the application is not the cause.
std::string applicationCause(const ClusterResponse& cluster) {
  if (hasFailedService(cluster)) return becauseOfService(cluster);
  return hooksBlockCopies(cluster) ? ", because a copy hook is missing or not working" : "";
}

// The commands for a lost machine must agree with the table in docs/operate/recovery.md.
bool hasOnlyHooks(const ClusterResponse& cluster) {
  return cluster.hasHookApplications && !cluster.hasOwnApplications;
}

std::string helpForAwaited(const ClusterResponse& cluster) {
  const bool isAnyAway = std::ranges::any_of(cluster.nodes, [&](const NodeResponse& node) {
    return isAway(node) && cluster.awaited.contains(node.id);
  });
  if (!isAnyAway && hasFailedService(cluster)) return becauseOfService(cluster);
  if (isAnyAway && hasOnlyHooks(cluster))
    return ": start it again; if the machine is lost, run clusterkit promote --all --lose-writes, and "
           "clusterkit remove NODE once no partition waits";
  return ": start it again, or see clusterkit promote in docs/concepts/replication.md";
}

std::string helpForCopies(const ClusterResponse& cluster) {
  const std::size_t nodes = cluster.nodes.size() - withStatus(cluster, NodeStatus::Left);
  if (cluster.replicationFactor > nodes)
    return ": add nodes (docs/operate/manage.md), or lower the replication factor: clusterkit settings "
           "replication_factor=" +
           std::to_string(nodes);
  if (withStatus(cluster, NodeStatus::Down) > 0) {
    if (cluster.leader.empty() || cluster.offline > 0) return ": start the nodes that are down";
    return std::string(": start the nodes that are down, or replace them (docs/operate/manage.md)") +
           (hasOnlyHooks(cluster) ? "; if a machine is lost, run clusterkit remove NODE" : "");
  }
  if ((cluster.hasOwnApplications || !cluster.hasHookApplications) && !cluster.applicationProblems.empty())
    return ": repair the application stores, see clusterkit stores";
  if (std::string cause = applicationCause(cluster); !cause.empty()) return cause;
  if (cluster.rebalance == RebalanceStatus::Paused)
    return ": the rebalance is paused: clusterkit rebalance resume";
  if (!cluster.copyWaits.empty())
    return ": " + (cluster.copyWaits.front().isProblem
                       ? "see the finding on " + cluster.copyWaits.front().node
                       : cluster.copyWaits.front().message);
  if (!cluster.catchingUp.empty())
    return ": they are being copied to " + firstOf({cluster.catchingUp.begin(), cluster.catchingUp.end()}) +
           ", see clusterkit explain " + *cluster.catchingUp.begin();
  return ": the cluster creates them automatically, see clusterkit rebalance show";
}

// Counts the in-sync copies on nodes and servers that are up, which may be fewer than the replication factor.
std::string copiesSummaryOf(const ClusterResponse& cluster) {
  if (cluster.nodes.size() == 1 && cluster.withFewCopies == 0 && cluster.offline == 0)
    return " with 1 copy each";
  const std::uint64_t wanted = cluster.replicationFactor;
  if (wanted == 0) return {};
  const auto isUp = [&cluster](const std::string& id) {
    const NodeResponse* node = findNode(cluster, id);
    if (node == nullptr || isAway(*node) || !answers(*node)) return false;
    // With handoff = safe, a server in maintenance stays in sync only where it still serves.
    const bool isOut = node->application == ApplicationStatus::Failed ||
                       (node->application == ApplicationStatus::Maintenance && !cluster.safe);
    return !isOut || !lacksCopies(cluster);
  };
  std::uint64_t fewest = wanted, most = 0;
  for (const std::set<std::string>& owners : cluster.safe ? cluster.inSync : cluster.owners) {
    const auto copies = std::min(wanted, static_cast<std::uint64_t>(std::ranges::count_if(owners, isUp)));
    fewest = std::min(fewest, copies);
    most = std::max(most, copies);
  }
  // A node whose program is down is up itself, and stays listed where it has the last copy.
  if (!cluster.copyWaits.empty() && cluster.offline > 0) {
    fewest = 0;
    if (cluster.offline == cluster.partitions) most = 0;
  }
  const std::string each = std::to_string(wanted) + (wanted == 1 ? " copy each" : " copies each");
  if (fewest == wanted) return " with " + each;
  return "; " + std::to_string(fewest) + (most > fewest ? " to " + std::to_string(most) : "") + " of " + each;
}

// A promotion gives up writes, so it is not suggested while the repair of a hook may end the wait.
std::vector<std::string> applicationFindings(const ClusterResponse& cluster) {
  if (cluster.hasOwnApplications || !hooksBlockCopies(cluster) || cluster.withoutWhole == 0)
    return cluster.applicationProblems;
  return {count(cluster.withoutWhole, "partition") + " without an in-sync owner" + applicationCause(cluster)};
}

void addCopyWaits(const ClusterResponse& cluster, Subject& subject) {
  for (const CopyWaitResponse& wait : cluster.copyWaits)
    if (wait.isProblem)
      subject.findings.push_back(wait.message);
    else if (!wait.isCopying)
      subject.addWarning(wait.message);
  const auto copying = std::ranges::find_if(cluster.copyWaits, &CopyWaitResponse::isCopying);
  if (copying != cluster.copyWaits.end() && cluster.withFewCopies == 0)
    subject.summary += "; " + copying->message;
}

// The map shows a failure only when a leader has marked the node as down.
void addUnrecordedFailures(const ClusterResponse& cluster, Subject& subject) {
  std::vector<std::string> silent;
  for (const NodeResponse& node : cluster.nodes)
    if (!answers(node) && !isAway(node) &&
        std::ranges::any_of(cluster.owners, [&](const auto& owners) { return owners.contains(node.id); }))
      silent.push_back(node.id);
  if (!silent.empty())
    subject.findings.push_back("the copies on " + firstOf(silent) + " may be unavailable, because " +
                               (silent.size() == 1 ? "that node does" : "those nodes do") + " not respond");
  if (cluster.leader.empty() && cluster.partitions > 0)
    subject.findings.emplace_back(
        "no primary renews its lease without a leader, and no partition fails over");
}

}  // namespace

Subject partitionsOf(const ClusterResponse& cluster) {
  Subject subject{"partitions", std::to_string(cluster.partitions) + copiesSummaryOf(cluster), {}};
  if (cluster.rebalance != RebalanceStatus::Idle && !cluster.rebalance.empty())
    subject.summary += ", a rebalance is " + cluster.rebalance.text();
  if (!cluster.awaitedSink.empty()) subject.summary += " and " + cluster.awaitedSink;
  subject.addWarning(partitionCountWarning(cluster));
  subject.addWarning(rollbackWarning(cluster));
  subject.findings = applicationFindings(cluster);
  addUnrecordedFailures(cluster, subject);
  addCopyWaits(cluster, subject);
  const bool isExplained = std::ranges::any_of(cluster.copyWaits, &CopyWaitResponse::isProblem);
  if (!cluster.massFailure.empty()) subject.findings.push_back(cluster.massFailure);
  if (!cluster.awaited.empty())
    subject.findings.push_back("some partitions wait for " + allOf(cluster.awaited) + ", which alone " +
                               (cluster.awaited.size() == 1 ? "has" : "have") + " all their writes" +
                               helpForAwaited(cluster));
  else if (cluster.offline > cluster.withoutWhole)
    subject.findings.push_back(count(cluster.offline - cluster.withoutWhole, "partition") +
                               " without a live owner" +
                               (hasFailedService(cluster) ? becauseOfService(cluster)
                                : isExplained ? ": see the finding on " + cluster.copyWaits.front().node
                                              : ": start the nodes that are down"));
  if (cluster.withFewCopies > 0)
    subject.findings.push_back(count(cluster.withFewCopies, "partition") + " with too few live copies" +
                               helpForCopies(cluster));
  else if (cluster.rebalance == RebalanceStatus::Paused)
    subject.findings.push_back("a rebalance is paused: run clusterkit rebalance resume");
  for (std::string& finding : zoneFindings(cluster)) subject.findings.push_back(std::move(finding));
  // Uneven primaries are then only a consequence.
  const bool isCopying = std::ranges::any_of(cluster.copyWaits, &CopyWaitResponse::isCopying);
  if (isExplained || isCopying || hooksBlockCopies(cluster) ||
      (hasFailedService(cluster) && lacksCopies(cluster)))
    return subject;
  for (std::string& finding : findingsOn(cluster.evenness)) subject.findings.push_back(std::move(finding));
  return subject;
}

}  // namespace clusterkit::diagnosis
