#include "diagnosis/application_check.hpp"

#include <algorithm>
#include <functional>

#include "base/released_messages.hpp"
#include "diagnosis/cluster_queries.hpp"

namespace clusterkit::diagnosis {
namespace {

constexpr std::uint64_t kManyFailedCalls = 3;

// Lists the matching nodes among those that are up and may own partitions.
std::string ownersWhere(const ClusterResponse& cluster,
                        const std::function<bool(const NodeResponse&)>& matches) {
  std::vector<std::string> ids;
  for (const NodeResponse& node : cluster.nodes)
    if (!isAway(node) && node.weight > 0 && matches(node)) ids.push_back(node.id);
  return ids.empty() ? "" : joined(ids);
}

// Such an error has its own remedy, and may be the cause of the service's failure.
bool startsOver(const SinkAnswer& sink) {
  return released_messages::kindOf(sink.lastError) == released_messages::Kind::CopiesRestart;
}

// Returns "" if the node's hook works, or if it has none. The error may be hidden from the caller.
std::string problemOfHook(const NodeResponse& node) {
  if (!node.copyHook) return {};
  const SinkAnswer& sink = *node.copyHook;
  const std::string name = "sink " + sink.name + " of " + node.id;
  const std::string command = "clusterkit --address " + node.address + " sink ";
  const std::string error = sink.lastError.empty() ? "" : " (" + sink.lastError + ")";
  if (sink.state == SinkState::Standby)
    return node.weight > 0 ? name + " is not called" + (error.empty() ? "" : ": " + sink.lastError) : "";
  if (sink.state == SinkState::Paused) return name + " is paused: " + command + "resume " + sink.name;
  if (sink.cannotStart || sink.state == SinkState::Failed || sink.state == SinkState::Stuck ||
      sink.state == SinkState::Restarting)
    return name + " is " + sink.state.text() + error + ": fix the hook, and run " + command + "reload " +
           sink.name;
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
bool hookFailsCheck(const ClusterResponse& cluster, const NodeResponse& node) {
  if (!node.copyHook || copyHookWorks(node)) return false;
  return node.copyHook->state != SinkState::Running || node.copyHook->attempts >= kManyFailedCalls ||
         (lacksCopies(cluster) && cluster.catchingUp.contains(node.id));
}

bool usesHooks(const ClusterResponse& cluster) {
  return (cluster.hasHookApplications && !cluster.hasOwnApplications) ||
         std::ranges::any_of(cluster.nodes,
                             [](const NodeResponse& node) { return node.copyHook.has_value(); });
}

std::string ownersWithoutHook(const ClusterResponse& cluster) {
  if (cluster.followed.empty() || !usesHooks(cluster)) return {};
  return ownersWhere(
      cluster, [](const NodeResponse& node) { return answers(node) && node.sinksKnown && !node.copyHook; });
}

bool nothingCopies(const ClusterResponse& cluster) {
  return cluster.safe && !cluster.hasApplications && !usesHooks(cluster);
}

// An application may also report its copies without ever registering a store. With one copy, none is missing,
// but lookups list no server of the followed service.
bool waitsForFirstHook(const ClusterResponse& cluster) {
  return nothingCopies(cluster) &&
         (lacksCopies(cluster) || (cluster.replicationFactor == 1 && !cluster.followed.empty()));
}

void addServiceFailures(const ClusterResponse& cluster, Subject& subject) {
  std::set<std::string> failing, inMaintenance;
  for (const NodeResponse& node : cluster.nodes)
    if (!isAway(node) && cluster.failingAt.contains(node.id))
      (node.application == ApplicationStatus::Maintenance ? inMaintenance : failing).insert(node.id);
  const std::string service = "service " + cluster.followed;
  if (!failing.empty())
    subject.findings.push_back(service + ", which partitions follow, fails at " + allOf(failing) +
                               ": see clusterkit service list " + cluster.followed);
  if (!inMaintenance.empty())
    subject.findings.push_back(service + " is in maintenance on " + allOf(inMaintenance) +
                               ": when it is done, run clusterkit service resume " + cluster.followed +
                               " there");
  const std::string gone = ownersWhere(cluster, [&](const NodeResponse& node) {
    return !cluster.registeredAt.contains(node.id) && node.application == ApplicationStatus::Failed;
  });
  if (!gone.empty())
    subject.findings.push_back(service + " is deregistered on " + gone +
                               ", which counts as a failure: register it again, or drain the node");
  const std::string warned =
      ownersWhere(cluster, [&](const NodeResponse& node) { return cluster.warningAt.contains(node.id); });
  if (!warned.empty())
    (usesHooks(cluster) ? subject.findings : subject.warnings)
        .push_back(service + " has a warning on " + warned +
                   ", which moves no partition: see clusterkit service list " + cluster.followed +
                   "; a check script must exit with 2 when the server is down");
}

void addHookProblems(const ClusterResponse& cluster, Subject& subject) {
  if (nothingCopies(cluster))
    (waitsForFirstHook(cluster) ? subject.findings : subject.warnings)
        .emplace_back(
            "handoff is safe, but no copy hook or ShardedStore is running, so nothing is copied and lookups "
            "may list no owners: give every node a copy hook, or start the application "
            "(docs/develop/shard.md)");
  if (const std::string without = ownersWithoutHook(cluster); !without.empty())
    subject.findings.push_back("there is no copy hook on " + without +
                               ": add the sink, or set node.weight = 0 (docs/develop/shard.md)");
  for (const NodeResponse& node : cluster.nodes) {
    if (!node.copyHook) continue;
    // Calls fail when their server does, and that has its own finding.
    const bool isConsequence = !startsOver(*node.copyHook) && node.copyHook->state == SinkState::Running &&
                               node.application == ApplicationStatus::Failed && !isAway(node) &&
                               cluster.failingAt.contains(node.id);
    if (!isConsequence && !copyHookWorks(node))
      (hookFailsCheck(cluster, node) ? subject.findings : subject.warnings).push_back(problemOfHook(node));
  }
}

void addServiceRisks(const ClusterResponse& cluster, Subject& subject) {
  const auto warnOf = [&](const std::string& before, const auto& matches, const std::string& after) {
    if (const std::string nodes = ownersWhere(cluster, matches); !nodes.empty())
      subject.addWarning(before + nodes + after);
  };
  const auto isAbsent = [&](const NodeResponse& node) {
    return !cluster.registeredAt.contains(node.id) && node.application.empty();
  };
  const auto isUnchecked = [&](const NodeResponse& node) { return cluster.uncheckedAt.contains(node.id); };
  const auto isUnannounced = [&](const NodeResponse& node) {
    return !isAbsent(node) && node.announcedService != cluster.followed;
  };
  const std::string service = "service " + cluster.followed;
  warnOf(service + " was never registered on ", isAbsent,
         ": register it, or correct the name with clusterkit rebalance settings follow=NAME");
  warnOf(service + " has no health check on ", isUnchecked,
         ", so its failure moves no partition: add a check");
  warnOf(service + " has started without its marker on ", std::mem_fn(&NodeResponse::markerMissing),
         ": if its volume is not mounted, stop the server, mount it, and start the server; otherwise, "
         "the server's next start ends this warning");
  if (!usesHooks(cluster)) return;
  // After a restore, the nodes join again, and the cluster knows nothing of their earlier announcements.
  warnOf("a quick restart can lose data, because clusterkit service starting has not run on ", isUnannounced,
         " since joining this cluster: announce every start (docs/develop/shard.md)");
}

std::string adoptAdvice(const NodeResponse& node) {
  return (node.status == NodeStatus::Left ? "after clusterkit undrain " + node.id + ", " : "") +
         "clusterkit adopt merges the data, and all partitions are offline meanwhile";
}

// A server that may have joined with data also keeps the copies that the cluster has made there. Those are
// outdated, and merging them can bring deleted keys back.
bool keepsOutdatedCopies(const ClusterResponse& cluster, const NodeResponse& node) {
  return node.unknownData && node.copyHook && node.copyHook->kept > 0 &&
         !cluster.leftBehind.contains(node.id);
}

void addKeptData(const ClusterResponse& cluster, Subject& subject) {
  for (const NodeResponse& node : cluster.nodes) {
    const std::string server = "the server of " + node.id;
    const std::uint64_t kept = node.copyHook ? node.copyHook->kept : 0;
    if (const auto left = cluster.leftBehind.find(node.id); left != cluster.leftBehind.end())
      subject.addWarning(firstOf(left->second) + " continued without the data on " + server +
                         (cluster.replicationFactor == 1 ? ", and cannot move there: " : ": ") +
                         (node.status == NodeStatus::Down ? "if the node returns, " : "") +
                         adoptAdvice(node));
    else if (keepsOutdatedCopies(cluster, node))
      subject.summary += "; " + server + " keeps outdated copies of " + count(kept, "partition") +
                         " (docs/reference/failover.md)";
    else if (kept > 0)
      subject.addWarning(server + " keeps " + count(kept, "partition") +
                         " that nobody has copied from it: " + adoptAdvice(node));
  }
}

void addUnknownData(const ClusterResponse& cluster, Subject& subject) {
  const auto isOutdated = [&](const NodeResponse& node) { return keepsOutdatedCopies(cluster, node); };
  if (!usesHooks(cluster)) return;
  const auto serversThatAnnounce = [&](bool announce) {
    return ownersWhere(cluster, [&](const NodeResponse& node) {
      return node.unknownData && !isOutdated(node) && (node.announcedService == cluster.followed) == announce;
    });
  };
  const std::string advice = ", run clusterkit adopt (partitions are offline meanwhile)";
  if (const std::string nodes = serversThatAnnounce(false); !nodes.empty())
    subject.addWarning("the cluster does not know whether the server started empty on " + nodes +
                       ": if it had data before its node joined" + advice);
  // Empty servers also start with --complete, so this alone is no warning.
  if (const std::string nodes = serversThatAnnounce(true);
      !nodes.empty() && std::ranges::none_of(cluster.nodes, isOutdated))
    subject.summary += "; if " + nodes + " had data before joining" + advice;
}

}  // namespace

bool copyHookWorks(const NodeResponse& node) { return problemOfHook(node).empty(); }

bool hooksBlockCopies(const ClusterResponse& cluster) {
  return waitsForFirstHook(cluster) || !ownersWithoutHook(cluster).empty() ||
         !ownersWhere(cluster, [&](const NodeResponse& node) {
            return hookFailsCheck(cluster, node);
          }).empty();
}

std::optional<Subject> applicationOf(const ClusterResponse& cluster) {
  Subject subject{"service", "none is followed", {}};
  addHookProblems(cluster, subject);
  addServiceFailures(cluster, subject);
  if (!cluster.followed.empty()) {
    subject.summary = "partitions follow service " + cluster.followed;
    addKeptData(cluster, subject);
    addServiceRisks(cluster, subject);
    addUnknownData(cluster, subject);
    return subject;
  }
  return usesHooks(cluster) || nothingCopies(cluster) ? std::optional(subject) : std::nullopt;
}

}  // namespace clusterkit::diagnosis
