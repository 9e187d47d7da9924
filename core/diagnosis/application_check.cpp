#include "diagnosis/application_check.hpp"

#include <algorithm>
#include <functional>

#include "base/text.hpp"

namespace clusterkit::diagnosis {
namespace {

constexpr std::uint64_t kManyFailedCalls = 3;

// Lists the matching nodes among those that are up and may own partitions.
std::string ownersWhere(const ClusterAnswer& cluster, const std::function<bool(const NodeAnswer&)>& matches) {
  std::vector<std::string> ids;
  for (const NodeAnswer& node : cluster.nodes)
    if (node.status != "down" && node.status != "left" && node.weight > 0 && matches(node))
      ids.push_back(node.id);
  return ids.empty() ? "" : joined(ids);
}

std::string findingOnHook(const NodeAnswer& node, const SinkAnswer& sink) {
  const std::string name = "sink " + sink.name + " of " + node.id;
  const std::string command = "clusterkit --address " + node.address + " sink ";
  if (sink.state == "standby") return node.weight > 0 ? name + " is not called: " + sink.lastError : "";
  if (sink.state == "paused") return name + " is paused: " + command + "resume " + sink.name;
  if (sink.state != "running" && !sink.lastError.empty())
    return name + " is " + sink.state + " (" + sink.lastError + "): fix the hook, and run " + command +
           "reload " + sink.name;
  if (sink.attempts < kManyFailedCalls) return {};
  return name + " has failed " + std::to_string(sink.attempts) + " times (" + sink.lastError +
         "): fix the hook, which the node keeps calling (docs/develop/shard.md)";
}

void describeFollowed(const ClusterAnswer& cluster, bool hasHooks, Subject& subject) {
  subject.summary = "partitions follow service " + cluster.followed;
  const auto mention = [&](const std::string& nodes, const char* what) {
    if (!nodes.empty()) subject.summary += what + nodes;
  };
  const auto isAbsent = [&](const NodeAnswer& node) { return !cluster.registeredAt.contains(node.id); };
  mention(ownersWhere(cluster,
                      [&](const NodeAnswer& node) { return isAbsent(node) && node.application.empty(); }),
          "; it was never registered on ");
  mention(ownersWhere(cluster, [&](const NodeAnswer& node) { return cluster.uncheckedAt.contains(node.id); }),
          "; it has no health check on ");
  const std::string gone = ownersWhere(
      cluster, [&](const NodeAnswer& node) { return isAbsent(node) && node.application == "failed"; });
  if (!gone.empty())
    subject.findings.push_back("service " + cluster.followed + " is deregistered on " + gone +
                               ", which counts as a failure: register it again, or drain the node");
  const std::string warned =
      ownersWhere(cluster, [&](const NodeAnswer& node) { return cluster.warningAt.contains(node.id); });
  mention(warned, "; it has a warning on ");
  if (!hasHooks) return;
  if (!warned.empty())
    subject.findings.push_back("a warning moves no partition: see clusterkit service list " +
                               cluster.followed +
                               "; a check script must exit with 2 when the server is down");
  mention(
      ownersWhere(cluster, [&](const NodeAnswer& node) { return node.announcedService != cluster.followed; }),
      "; a quick restart can lose data, because clusterkit service starting has never run on ");
  const std::string without = ownersWhere(cluster, [](const NodeAnswer& node) {
    return node.silence.empty() && node.sinksKnown && !node.copyHook;
  });
  if (!without.empty())
    subject.findings.push_back(
        "there is no copy hook on " + without +
        ": add the sink of the other nodes, or set node.weight = 0 (docs/develop/shard.md)");
}

}  // namespace

std::optional<Subject> applicationOf(const ClusterAnswer& cluster) {
  Subject subject{"service", "none is followed", {}};
  bool hasHooks = false;
  for (const NodeAnswer& node : cluster.nodes) {
    if (!node.copyHook) continue;
    hasHooks = true;
    if (std::string finding = findingOnHook(node, *node.copyHook); !finding.empty())
      subject.findings.push_back(std::move(finding));
  }
  if (!cluster.followed.empty()) {
    describeFollowed(cluster, hasHooks, subject);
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
  return hasHooks ? std::optional(subject) : std::nullopt;
}

}  // namespace clusterkit::diagnosis
