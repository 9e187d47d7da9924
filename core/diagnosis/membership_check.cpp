#include "diagnosis/membership_check.hpp"

#include <algorithm>

#include "diagnosis/evenness.hpp"

namespace clusterkit::diagnosis {
namespace {

bool hasVote(const ClusterResponse& cluster, const NodeResponse& node) {
  return std::ranges::count(cluster.voters, node.id) > 0;
}

bool isLeaving(const NodeResponse& node) {
  return node.status == NodeStatus::Draining || node.status == NodeStatus::Left;
}

// Returns what lets the cluster spare the votes of nodes with node.voter = false.
std::string remedyForKeptVotes(const ClusterResponse& cluster) {
  std::size_t willing = 0;
  std::vector<std::string> absent;
  for (const NodeResponse& node : cluster.nodes) {
    if (node.declinesVote || isLeaving(node)) continue;
    ++willing;
    if (node.status != NodeStatus::Active || !node.silence.empty()) absent.push_back(node.id);
  }
  if (willing == 0) return "add a node that may vote";
  if (!absent.empty()) return "bring back or replace " + firstOf(absent);
  if (willing < 3 && cluster.voters.size() >= 3)
    return std::string(willing == 1 ? "add two nodes" : "add a node") +
           " that may vote, or accept a single voter with clusterkit settings max_voters=1";
  return "if this lasts, see voters_wait in the leader's log";
}

}  // namespace

std::vector<std::string> downNodeFindings(const ClusterResponse& cluster) {
  std::set<std::string> needed(cluster.voters.begin(), cluster.voters.end());
  for (const std::set<std::string>& owners : cluster.owners) needed.insert(owners.begin(), owners.end());
  const bool mayHaveLastCopy = cluster.leader.empty() || cluster.offline > 0;
  std::vector<std::string> findings, replaced;
  for (const NodeResponse& node : cluster.nodes) {
    if (node.status != NodeStatus::Down) continue;
    if (!node.problem.empty())  // The node's own report has the remedy.
      findings.push_back(node.id + " is down");
    else if (mayHaveLastCopy)
      findings.push_back(
          node.id + " is down: read its log and restart it, and keep its data, which may be the last copy");
    else if (needed.contains(node.id))
      findings.push_back(node.id +
                         " is down: read its log and restart it, or move its data directory aside and "
                         "replace it (docs/operate/manage.md)");
    else
      replaced.push_back(node.id);
  }
  if (replaced.size() == 1)
    findings.push_back(replaced.front() +
                       " is down, and has no copies and no vote: read its log and restart it, or, if its "
                       "machine is gone, run clusterkit remove " +
                       replaced.front());
  else if (!replaced.empty())
    findings.push_back(firstOf(replaced) +
                       " are down, and have no copies and no votes: read their logs and restart them, or run "
                       "clusterkit remove NODE for each whose machine is gone");
  // No majority protects the writes of a sole voter, and the node that notices their loss exits.
  if (!findings.empty() && cluster.voters.size() == 1 && !mayHaveLastCopy)
    findings.back() += "; but if " + cluster.voters.front() +
                       " was rolled back to an old copy, keep the other data directories, and see clusterkit "
                       "recover in docs/operate/recovery.md";
  return findings;
}

std::string seedWarning(const ClusterResponse& cluster) {
  std::vector<std::string> nodes;
  for (const NodeResponse& node : cluster.nodes)
    if (node.staleSeeds) nodes.push_back(node.id);
  if (nodes.empty()) return {};
  return "no seed of " + firstOf(nodes) +
         " is another live member, so a replacement with these seeds could not join; update cluster.seeds";
}

// A cluster in one zone is not meant to survive the loss of that zone.
std::string voterZoneWarning(const ClusterResponse& cluster) {
  std::map<std::string, std::size_t> votersByZone;
  for (const NodeResponse& node : cluster.nodes) {
    const bool votes = hasVote(cluster, node);
    if (votes || node.status != NodeStatus::Left) votersByZone[node.zone] += votes ? 1 : 0;
  }
  if (votersByZone.size() < 2) return {};
  for (const auto& [zone, voters] : votersByZone)
    if (!zone.empty() && voters > cluster.voters.size() / 2)
      return "zone " + zone + " has " + std::to_string(voters) + " of " +
             std::to_string(cluster.voters.size()) + " voters, so its loss stops writes; spread the nodes" +
             (std::ranges::any_of(cluster.nodes, &NodeResponse::declinesVote) ? " that may vote" : "") +
             " evenly over three zones";
  return {};
}

std::string nonVoterWarning(const ClusterResponse& cluster) {
  std::vector<std::string> nodes;
  for (const NodeResponse& node : cluster.nodes)
    if (node.declinesVote && hasVote(cluster, node)) nodes.push_back(node.id);
  if (nodes.empty()) return {};
  const bool one = nodes.size() == 1;
  return firstOf(nodes) + (one ? " has" : " have") + " node.voter = false, but " +
         (one ? "keeps its vote until the cluster can spare it: "
              : "keep their votes until the cluster can spare them: ") +
         remedyForKeptVotes(cluster);
}

std::string lastVoterWarning(const ClusterResponse& cluster) {
  std::vector<std::string> draining;
  bool hasNonVoter = false;
  for (const NodeResponse& node : cluster.nodes) {
    if (!isLeaving(node) && (!node.declinesVote || hasVote(cluster, node))) return {};
    hasNonVoter = hasNonVoter || !isLeaving(node);
    if (hasVote(cluster, node)) draining.push_back(node.id);
  }
  if (!hasNonVoter || draining.empty()) return {};
  return "the drain of " + firstOf(draining) +
         " cannot finish, because the other nodes have node.voter = false: add a node that may vote, or run "
         "clusterkit undrain " +
         draining.front();
}

}  // namespace clusterkit::diagnosis
