#include "diagnosis/diagnosis.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "diagnosis/access_check.hpp"
#include "diagnosis/address_check.hpp"
#include "diagnosis/application_check.hpp"
#include "diagnosis/cluster_queries.hpp"
#include "diagnosis/expiry.hpp"
#include "diagnosis/membership_check.hpp"
#include "diagnosis/partition_check.hpp"
#include "diagnosis/plugin_check.hpp"
#include "diagnosis/sink_check.hpp"
#include "diagnosis/stalls.hpp"

namespace clusterkit::diagnosis {
namespace {

using std::chrono::milliseconds;

constexpr std::uint64_t kFarBehind = 1000;  // entries of the log
constexpr std::uint64_t kLittleRoom = std::uint64_t{1} << 30;
constexpr std::uint64_t kAlmostUsedPercent = 80;  // the alerts use the same share of a quota
constexpr milliseconds kClockDrift{1000};

// Formats a size such as "41 GiB", rounded down.
std::string roundSize(std::uint64_t bytes) {
  constexpr std::array kUnits = {"bytes", "KiB", "MiB", "GiB", "TiB"};
  std::size_t unit = 0;
  for (; bytes >= 1024 && unit + 1 < kUnits.size(); ++unit) bytes /= 1024;
  return std::to_string(bytes) + " " + kUnits[unit];
}

// Nodes of one cluster have the same state at the same index. This reports the first index at which they do
// not.
std::optional<std::string> splitOf(const ClusterResponse& cluster) {
  using NodesByHash = std::map<std::string, std::set<std::string>>;
  std::map<std::pair<std::string, std::uint64_t>, NodesByHash> states;
  for (const NodeResponse& node : cluster.nodes)
    for (const auto& [index, hash] : node.stateHashes) states[{node.clusterId, index}][hash].insert(node.id);
  for (const auto& [place, hashes] : states) {
    if (hashes.size() < 2) continue;
    std::string sides;
    for (const auto& [hash, nodes] : hashes)
      sides += (sides.empty() ? "" : "; ") + hash + " at " + allOf(nodes);
    return "the states differ at index " + std::to_string(place.second) + " (" + sides +
           "): stop the writers, save each side with clusterkit snapshot save --local, and restore the right "
           "one (docs/operate/recovery.md)";
  }
  return std::nullopt;
}

Subject nodesOf(const ClusterResponse& cluster) {
  Subject subject{"nodes", "", downNodeFindings(cluster)};
  std::size_t answering = 0;
  for (const NodeResponse& node : cluster.nodes) {
    answering += answers(node) ? 1 : 0;
    if (!answers(node) && !isAway(node))
      subject.findings.push_back(node.id + ": " + node.silence +
                                 "; check its process, its log and the network");
    if (!node.problem.empty()) subject.findings.push_back(node.id + ": " + node.problem);
    for (const std::string& warning : node.warnings)
      if (!node.engine || warning != node.engine->message)
        subject.findings.push_back(node.id + ": " + warning);
  }
  for (std::string& stall : stallFindings(cluster)) subject.findings.push_back(std::move(stall));
  if (auto split = splitOf(cluster)) subject.findings.push_back(*std::move(split));
  subject.summary = std::to_string(answering) + " of " + std::to_string(cluster.nodes.size()) + " answer";
  if (const std::size_t left = withStatus(cluster, NodeStatus::Left); left > 0)
    subject.summary += ", " + std::to_string(left) + " left the cluster";
  subject.addWarning(seedWarning(cluster));
  for (const std::string& warning : addressWarnings(cluster)) subject.addWarning(warning);
  return subject;
}

// A new node knows no members, and neither may one that has restarted without a quorum.
bool knowsNoMembers(const ClusterResponse& cluster) {
  return cluster.nodes.size() == 1 && cluster.nodes.front().status.empty();
}

Subject leaderOf(const ClusterResponse& cluster) {
  const std::string term = "term " + std::to_string(cluster.term);
  if (const NodeResponse* leader = findNode(cluster, cluster.leader); leader != nullptr && !answers(*leader))
    return {
        "leader",
        "not confirmed, " + term,
        {cluster.leader + " is the last known leader, but does not respond: if it has failed, writes wait "
                          "for an election"}};
  if (!cluster.leader.empty()) return {"leader", cluster.leader + ", " + term, {}};
  if (cluster.engine && cluster.engine->quorumOutside)
    return {"leader",
            "none",
            {"no leader is known, so writes are refused: a leader needs " + cluster.engine->name +
             ", free disk space, and contact with half of the nodes that hold a lease in " +
             cluster.engine->name}};
  const bool mayBeNew = knowsNoMembers(cluster);
  Subject subject{
      "leader",
      "none",
      {std::string("no leader is known, so writes are refused: ") +
       (mayBeNew ? "if this node is new, check that cluster.seeds has the HTTP addresses of running "
                   "nodes; otherwise "
                 : "") +
       "a majority of the voters must be up and reach each "
       "other; if the quorum is lost permanently, see docs/operate/recovery.md"}};
  if (mayBeNew && !cluster.nodes.front().waitsFor.empty())
    subject.findings.insert(subject.findings.begin(),
                            "this node waits to join: " + cluster.nodes.front().waitsFor);
  return subject;
}

Subject votersOf(const ClusterResponse& cluster) {
  if (cluster.voters.empty()) return {"voters", "none known", {}, {}, false};
  const std::size_t all = cluster.voters.size(), majority = all / 2 + 1;
  std::set<std::string> silent;
  for (const std::string& id : cluster.voters) {
    const NodeResponse* node = findNode(cluster, id);
    if (node == nullptr || !answers(*node) || isAway(*node)) silent.insert(id);
  }
  const std::size_t live = all - silent.size();
  const std::size_t spare = live > majority ? live - majority : 0;
  Subject subject{"voters", std::to_string(live) + " of " + std::to_string(all) + " answer, ", {}};
  if (live < majority)
    subject.summary += "which is no majority";
  else
    subject.summary += spare == 0 ? "tolerates no failure" : std::to_string(spare) + " may fail";
  subject.addWarning(voterZoneWarning(cluster));
  subject.addWarning(nonVoterWarning(cluster));
  subject.addWarning(lastVoterWarning(cluster));
  if (silent.empty()) return subject;
  const std::string who = allOf(silent) + (silent.size() == 1 ? " does not respond: " : " do not respond: ");
  // A leader would have stepped down, or marked them down, so the fault lies between them and the caller.
  const bool areInContact =
      !cluster.leader.empty() && std::ranges::all_of(silent, [&cluster](const std::string& id) {
        const NodeResponse* node = findNode(cluster, id);
        return node != nullptr && !isAway(*node);
      });
  if (live < majority && areInContact)
    subject.findings.push_back(
        allOf(silent) +
        " cannot be inspected from here, but the cluster still has a leader: see 'nodes' for the reason");
  else if (live < majority)
    subject.findings.push_back(who +
                               "there is no quorum, and writes are refused until they are back; if they are "
                               "lost, see docs/operate/recovery.md");
  else
    subject.findings.push_back(who +
                               (spare == 0 ? "no other voter" : "only " + std::to_string(spare) + " more") +
                               " may fail until " + (silent.size() == 1 ? "it is" : "they are") +
                               " back or replaced (docs/operate/manage.md)");
  return subject;
}

// Nodes with the same problem share a line.
Subject engineOf(const ClusterResponse& cluster, const EngineResponse& engine) {
  struct Affected {
    std::string message;
    std::set<std::string> nodes;
  };
  std::map<std::string, Affected> problems;
  std::size_t asked = 0, served = 0;
  for (const NodeResponse& node : cluster.nodes) {
    if (!node.engine) continue;
    ++asked;
    served += node.engine->up ? 1 : 0;
    if (node.engine->problem.empty()) continue;
    Affected& affected = problems[node.engine->problem];
    if (affected.nodes.empty()) affected.message = node.engine->message;
    affected.nodes.insert(node.id);
  }
  Subject subject{
      "engine", engine.name + " serves " + std::to_string(served) + " of " + count(asked, "node"), {}};
  if (engine.disksPerWrite != 0) subject.summary += ", a write is on " + count(engine.disksPerWrite, "disk");
  if (engine.usedBytes != 0 && engine.quotaBytes != 0)
    subject.summary += ", " + roundSize(engine.usedBytes) + " of " + roundSize(engine.quotaBytes) + " used";
  for (const auto& [problem, affected] : problems) {
    const bool everywhere = affected.nodes.size() == asked;
    subject.findings.push_back((everywhere ? "" : allOf(affected.nodes) + ": ") + affected.message);
  }
  return subject;
}

Subject lagOf(const ClusterResponse& cluster) {
  if (cluster.leader.empty()) return {"lag", "not known without a leader", {}, {}, false};
  Subject subject{"lag", "no node is behind", {}};
  std::uint64_t most = 0;
  for (const NodeResponse& node : cluster.nodes) {
    if (!answers(node) || isAway(node) || node.appliedIndex >= cluster.commitIndex) continue;
    const std::uint64_t behind = cluster.commitIndex - node.appliedIndex;
    if (behind > most) subject.summary = node.id + " lacks " + std::to_string(behind) + " log entries";
    most = std::max(most, behind);
    if (behind > kFarBehind)
      subject.findings.push_back(node.id + " is " + std::to_string(behind) +
                                 " log entries behind the leader: if the lag does not shrink, check its "
                                 "disk, its CPU and the network");
  }
  return subject;
}

Subject disksOf(const ClusterResponse& cluster) {
  Subject subject{"disks", "not known", slowDiskFindings(cluster)};
  std::optional<std::uint64_t> least;
  for (const NodeResponse& node : cluster.nodes) {
    if (!node.disk) continue;
    const DiskResponse& disk = *node.disk;
    const std::string room = roundSize(disk.free) + " of " + roundSize(disk.size) + " free";
    if (!least || disk.free < *least) {
      least = disk.free;
      subject.summary = "least space on " + node.id + ", " + room;
    }
    if (disk.full)
      subject.findings.push_back(
          "the disk of " + node.id +
          " is full, and writes wait: free up space on the file system of node.data_dir");
    else if (disk.free < std::min(kLittleRoom, disk.size / 10))
      subject.findings.push_back(node.id + " has " + room +
                                 ": free up space on the file system of node.data_dir");
  }
  return subject;
}

Subject clocksOf(const ClusterResponse& cluster) {
  std::vector<std::pair<milliseconds, milliseconds>> clocks;  // each with its responseTime
  for (const NodeResponse& node : cluster.nodes)
    if (node.clock) clocks.emplace_back(*node.clock, node.responseTime);
  if (clocks.empty()) return {"clocks", "not known", {}};
  std::sort(clocks.begin(), clocks.end());
  const auto [middle, middleTime] = clocks[(clocks.size() - 1) / 2];
  Subject subject{"clocks", "", {}};
  milliseconds most{};
  for (const NodeResponse& node : cluster.nodes) {
    if (!node.clock) continue;
    const milliseconds apart = std::chrono::abs(*node.clock - middle);
    const milliseconds certain = std::max(milliseconds(), apart - std::max(node.responseTime, middleTime));
    most = std::max(most, certain);
    if (certain > kClockDrift)
      subject.findings.push_back(
          "the clock of " + node.id + " is " + std::to_string(apart.count()) + " ms " +
          (*node.clock > middle ? "ahead of" : "behind") +
          " the others, and times in events are wrong: synchronize it with NTP, for example with chrony");
  }
  subject.summary = most.count() == 0 ? "agree" : "up to " + std::to_string(most.count()) + " ms apart";
  return subject;
}

Subject versionsOf(const ClusterResponse& cluster) {
  Subject subject{"versions", "feature level " + std::to_string(cluster.level), {}};
  if (cluster.newestLevel <= cluster.level) return subject;
  const std::set<std::string> older(cluster.notUpgraded.begin(), cluster.notUpgraded.end());
  if (cluster.migrating)
    subject.findings.push_back("this node is migrating older data, and serves no clients" +
                               (older.empty() ? "" : ": upgrade or stop " + allOf(older)));
  else
    subject.findings.push_back(
        older.empty() ? "all nodes are upgraded: clusterkit upgrade finish, or wait until the leader does it"
                      : allOf(older) + " not upgraded yet: continue with docs/operate/upgrade.md");
  return subject;
}

Subject quotasOf(const ClusterResponse& cluster) {
  Subject subject{"quotas", "", {}};
  for (const QuotaResponse& quota : cluster.quotas) {
    if (quota.usedBytes * 100 <= quota.quotaBytes * kAlmostUsedPercent) continue;
    subject.findings.push_back(
        quota.of + " take " + roundSize(quota.usedBytes) + " of " + roundSize(quota.quotaBytes) +
        ", and writes beyond that are refused: remove unused entries" +
        (quota.setting.empty() ? "" : ", or raise " + quota.setting + " with clusterkit settings") +
        " (docs/reference/limits.md)");
  }
  for (auto [of, count, limit] : cluster.counts) {
    if (count * 100 <= limit * kAlmostUsedPercent) continue;
    std::ranges::replace(of, '_', ' ');
    subject.findings.push_back("the cluster has " + std::to_string(count) + " of at most " +
                               std::to_string(limit) + " " + of +
                               ", and more are refused: remove unused ones (docs/reference/limits.md)");
  }
  subject.summary = std::to_string(subject.findings.size()) + " almost used up";
  return subject;
}

// Returns what keeps the subject from being known, as the end of its summary, or an empty string.
std::string whyUnknown(const std::string& subject, const ClusterResponse& cluster) {
  static const std::set<std::string> kReportedByEachNode{"engine", "lag",     "disks",   "clocks",
                                                         "sinks",  "service", "plugins", "expiry"};
  static const std::set<std::string> kReplicated{"partitions", "service", "versions"};
  const bool isReported = kReportedByEachNode.contains(subject);
  if (knowsNoMembers(cluster) && (isReported || subject == "nodes")) return "other nodes are not known";
  if (const auto silent = silentNodes(cluster); isReported && !silent.empty())
    return "not known for " + (silent.size() == 1 ? silent.front() : count(silent.size(), "node"));
  return cluster.leader.empty() && kReplicated.contains(subject) ? "may be out of date" : "";
}

void markUnknown(Subject& subject, const ClusterResponse& cluster) {
  if (!subject.isKnown) return;
  if (const std::string why = whyUnknown(subject.name, cluster); !why.empty()) {
    subject.summary += "; " + why;
    subject.isKnown = false;
  }
  // The summary of the sinks already counts these nodes.
  if (subject.name == "sinks" && !std::ranges::all_of(cluster.nodes, &NodeResponse::sinksKnown))
    subject.isKnown = false;
}

}  // namespace

std::vector<Subject> diagnose(const ClusterResponse& cluster) {
  if (cluster.migrating) return {leaderOf(cluster), versionsOf(cluster)};
  std::vector<Subject> all{nodesOf(cluster), leaderOf(cluster)};
  if (!cluster.engine || !cluster.engine->quorumOutside) all.push_back(votersOf(cluster));
  if (cluster.engine) all.push_back(engineOf(cluster, *cluster.engine));
  if (cluster.leader.empty()) std::ranges::rotate(all, all.begin() + 1);
  all.insert(all.end(), {lagOf(cluster), disksOf(cluster), clocksOf(cluster)});
  const std::optional<Subject> application = applicationOf(cluster);
  if (application && !application->findings.empty()) all.push_back(*application);
  all.insert(all.end(), {sinksOf(cluster), partitionsOf(cluster), versionsOf(cluster)});
  if (application && application->findings.empty()) all.push_back(*application);
  if (auto plugins = pluginsOf(cluster)) all.push_back(*std::move(plugins));
  if (Subject quotas = quotasOf(cluster); !quotas.findings.empty()) all.push_back(std::move(quotas));
  if (Subject access = accessOf(cluster); !access.warnings.empty()) all.push_back(std::move(access));
  if (auto expiry = expiryOf(cluster)) all.push_back(*std::move(expiry));
  for (Subject& subject : all) markUnknown(subject, cluster);
  return all;
}

}  // namespace clusterkit::diagnosis
