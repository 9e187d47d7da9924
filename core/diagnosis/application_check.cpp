#include "diagnosis/application_check.hpp"

#include <algorithm>
#include <functional>

#include "diagnosis/cluster_queries.hpp"

namespace clusterkit::diagnosis {
namespace {

constexpr std::uint64_t kManyFailedCalls = 3;
constexpr std::uint64_t kFirstLevelWithStores = 2;

// Lists the matching nodes among those that are up and may own partitions.
std::string ownersWhere(const ClusterAnswer& cluster, const std::function<bool(const NodeAnswer&)>& matches) {
  std::vector<std::string> ids;
  for (const NodeAnswer& node : cluster.nodes)
    if (!isAway(node) && node.weight > 0 && matches(node)) ids.push_back(node.id);
  return ids.empty() ? "" : joined(ids);
}

// Such an error has its own remedy, and may be the cause of the service's failure.
bool startsOver(const SinkAnswer& sink) { return sink.lastError.starts_with("copies start over"); }

// Returns "" if the node's hook works, or if it has none. The error may be hidden from the caller.
std::string problemOfHook(const NodeAnswer& node) {
  if (!node.copyHook) return {};
  const SinkAnswer& sink = *node.copyHook;
  const std::string name = "sink " + sink.name + " of " + node.id;
  const std::string command = "clusterkit --address " + node.address + " sink ";
  const std::string error = sink.lastError.empty() ? "" : " (" + sink.lastError + ")";
  if (sink.state == "standby")
    return node.weight > 0 ? name + " is not called" + (error.empty() ? "" : ": " + sink.lastError) : "";
  if (sink.state == "paused") return name + " is paused: " + command + "resume " + sink.name;
  if (sink.cannotStart || sink.state == "failed" || sink.state == "stuck" || sink.state == "restarting")
    return name + " is " + sink.state + error + ": fix the hook, and run " + command + "reload " + sink.name;
  if (sink.attempts == 0) return {};
  if (startsOver(sink))  // Any crash of a server interrupts its copies once.
    return sink.attempts == 1
               ? ""
               : name + " was interrupted " + count(sink.attempts, "time") + ": " + sink.lastError;
  return name + " has failed " + count(sink.attempts, "time") + error +
         ": start the source's server if it is down, or else fix the hook, which the node keeps calling "
         "(docs/develop/shard.md)";
}

// The first failures of a call are only a warning, unless a partition is waiting for that copy.
bool hookFailsCheck(const ClusterAnswer& cluster, const NodeAnswer& node) {
  if (!node.copyHook || copyHookWorks(node)) return false;
  return node.copyHook->state != "running" || node.copyHook->attempts >= kManyFailedCalls ||
         (lacksCopies(cluster) && cluster.catchingUp.contains(node.id));
}

bool usesHooks(const ClusterAnswer& cluster) {
  return (cluster.hasHookStores && !cluster.hasOwnStores) ||
         std::ranges::any_of(cluster.nodes, [](const NodeAnswer& node) { return node.copyHook.has_value(); });
}

std::string ownersWithoutHook(const ClusterAnswer& cluster) {
  if (cluster.followed.empty() || !usesHooks(cluster)) return {};
  return ownersWhere(
      cluster, [](const NodeAnswer& node) { return answers(node) && node.sinksKnown && !node.copyHook; });
}

bool nothingCopies(const ClusterAnswer& cluster) {
  return cluster.safe && cluster.level >= kFirstLevelWithStores && !cluster.hasStores && !usesHooks(cluster);
}

// An application may also report its copies without ever registering a store. With one copy, none is missing,
// but lookups list no server of the followed service.
bool waitsForFirstHook(const ClusterAnswer& cluster) {
  return nothingCopies(cluster) &&
         (lacksCopies(cluster) || (cluster.replicationFactor == 1 && !cluster.followed.empty()));
}

void addServiceFailures(const ClusterAnswer& cluster, Subject& subject) {
  std::set<std::string> failing, inMaintenance;
  for (const NodeAnswer& node : cluster.nodes)
    if (!isAway(node) && cluster.failingAt.contains(node.id))
      (node.application == "maintenance" ? inMaintenance : failing).insert(node.id);
  const std::string service = "service " + cluster.followed;
  if (!failing.empty())
    subject.findings.push_back(service + ", which partitions follow, fails at " + allOf(failing) +
                               ": see clusterkit service list " + cluster.followed);
  if (!inMaintenance.empty())
    subject.findings.push_back(service + " is in maintenance on " + allOf(inMaintenance) +
                               ": when it is done, run clusterkit service resume " + cluster.followed +
                               " there");
  const std::string gone = ownersWhere(cluster, [&](const NodeAnswer& node) {
    return !cluster.registeredAt.contains(node.id) && node.application == "failed";
  });
  if (!gone.empty())
    subject.findings.push_back(service + " is deregistered on " + gone +
                               ", which counts as a failure: register it again, or drain the node");
  const std::string warned =
      ownersWhere(cluster, [&](const NodeAnswer& node) { return cluster.warningAt.contains(node.id); });
  if (!warned.empty())
    (usesHooks(cluster) ? subject.findings : subject.warnings)
        .push_back(service + " has a warning on " + warned +
                   ", which moves no partition: see clusterkit service list " + cluster.followed +
                   "; a check script must exit with 2 when the server is down");
}

void addHookProblems(const ClusterAnswer& cluster, Subject& subject) {
  if (nothingCopies(cluster))
    (waitsForFirstHook(cluster) ? subject.findings : subject.warnings)
        .emplace_back(
            "handoff is safe, but no copy hook or ShardedStore is running, so nothing is copied and lookups "
            "may list no owners: give every node a copy hook, or start the application "
            "(docs/develop/shard.md)");
  if (const std::string without = ownersWithoutHook(cluster); !without.empty())
    subject.findings.push_back("there is no copy hook on " + without +
                               ": add the sink, or set node.weight = 0 (docs/develop/shard.md)");
  for (const NodeAnswer& node : cluster.nodes) {
    if (!node.copyHook) continue;
    // Calls fail when their server does, and that has its own finding.
    const bool isConsequence = !startsOver(*node.copyHook) && node.copyHook->state == "running" &&
                               node.application == "failed" && !isAway(node) &&
                               cluster.failingAt.contains(node.id);
    if (!isConsequence && !copyHookWorks(node))
      (hookFailsCheck(cluster, node) ? subject.findings : subject.warnings).push_back(problemOfHook(node));
    if (node.copyHook->kept > 0)
      subject.addWarning("the server of " + node.id + " keeps " + count(node.copyHook->kept, "partition") +
                         " that nobody has copied from it: " +
                         (node.status == "left" ? "after clusterkit undrain " + node.id + ", " : "") +
                         "clusterkit adopt merges them, and all partitions are offline meanwhile");
  }
}

void addServiceRisks(const ClusterAnswer& cluster, Subject& subject) {
  const auto warnOf = [&](const std::string& before, const auto& matches, const std::string& after) {
    if (const std::string nodes = ownersWhere(cluster, matches); !nodes.empty())
      subject.addWarning(before + nodes + after);
  };
  const auto isAbsent = [&](const NodeAnswer& node) {
    return !cluster.registeredAt.contains(node.id) && node.application.empty();
  };
  const auto isUnchecked = [&](const NodeAnswer& node) { return cluster.uncheckedAt.contains(node.id); };
  const auto isUnannounced = [&](const NodeAnswer& node) {
    return !isAbsent(node) && node.announcedService != cluster.followed;
  };
  const auto mayHaveData = [&](const NodeAnswer& node) { return node.unknownData && isUnannounced(node); };
  const std::string service = "service " + cluster.followed;
  warnOf(service + " was never registered on ", isAbsent,
         ": register it, or correct the name with clusterkit rebalance settings follow=NAME");
  warnOf(service + " has no health check on ", isUnchecked,
         ", so its failure moves no partition: add a check");
  if (!usesHooks(cluster)) return;
  warnOf("a quick restart can lose data, because clusterkit service starting has never run on ",
         isUnannounced, ": announce every start (docs/develop/shard.md)");
  warnOf("the cluster does not know whether the server started empty on ", mayHaveData,
         ": if it had data before its node joined, run clusterkit adopt (partitions are offline meanwhile)");
  // Empty servers also start with --complete, so this alone is no warning.
  const std::string complete =
      ownersWhere(cluster, [&](const NodeAnswer& node) { return node.unknownData && !isUnannounced(node); });
  if (!complete.empty())
    subject.summary += "; if " + complete +
                       " had data before joining, run clusterkit adopt (partitions are offline meanwhile)";
}

}  // namespace

bool copyHookWorks(const NodeAnswer& node) { return problemOfHook(node).empty(); }

bool hooksBlockCopies(const ClusterAnswer& cluster) {
  return waitsForFirstHook(cluster) || !ownersWithoutHook(cluster).empty() ||
         !ownersWhere(cluster, [&](const NodeAnswer& node) { return hookFailsCheck(cluster, node); }).empty();
}

std::optional<Subject> applicationOf(const ClusterAnswer& cluster) {
  Subject subject{"service", "none is followed", {}};
  addHookProblems(cluster, subject);
  addServiceFailures(cluster, subject);
  if (!cluster.followed.empty()) {
    subject.summary = "partitions follow service " + cluster.followed;
    addServiceRisks(cluster, subject);
    return subject;
  }
  for (const auto& critical : cluster.criticalAt) {
    const std::string nodes = ownersWhere(cluster, [&](const NodeAnswer& node) {
      return cluster.primaries.contains(node.id) && critical.second.contains(node.id);
    });
    if (nodes.empty()) continue;
    subject.summary += ", so primaries stay on " + nodes + " while " + critical.first +
                       " is critical there; if it " +
                       "serves the partitions, run clusterkit rebalance settings follow=" + critical.first;
    return subject;
  }
  return usesHooks(cluster) || nothingCopies(cluster) ? std::optional(subject) : std::nullopt;
}

}  // namespace clusterkit::diagnosis
