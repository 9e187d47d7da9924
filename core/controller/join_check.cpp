#include "controller/join_check.hpp"

#include <algorithm>

#include "base/cluster_generation.hpp"
#include "base/text.hpp"
#include "cluster/codec/upgrade.hpp"
#include "controller/members/automatic_removal.hpp"
#include "net/named_key.hpp"

namespace clusterkit {
namespace {

std::string differ(const char* what, const std::string& node, const std::string& cluster) {
  return std::string(what) + ": the node says " + node + ", the cluster has " + cluster;
}

std::optional<std::string> claimRefusal(const ClusterFacts& facts, const JoinClaims& claims) {
  if (claims.protocol && *claims.protocol != kProtocol)
    return differ("protocol", std::to_string(*claims.protocol), std::to_string(kProtocol));
  if (claims.cluster && sameCluster(*claims.cluster, facts.id) && *claims.cluster != facts.id)
    return "the node is of generation " + std::to_string(generationOf(*claims.cluster)) +
           " of the cluster (" + hex64(claims.cluster->value) + "), this is generation " +
           std::to_string(generationOf(facts.id)) + " (" + hex64(facts.id.value) +
           ") since a recovery: it comes back with an empty data directory only";
  if (claims.cluster && *claims.cluster != facts.id)
    return differ("cluster id", hex64(claims.cluster->value), hex64(facts.id.value));
  if (claims.clusterName && *claims.clusterName != facts.name)
    return differ("cluster.name", "'" + *claims.clusterName + "'", "'" + facts.name + "'");
  if (claims.partitionCount && *claims.partitionCount != facts.partitionCount)
    return differ("cluster.partition_count", std::to_string(*claims.partitionCount),
                  std::to_string(facts.partitionCount));
  return std::nullopt;
}

std::optional<std::string> nodeRefusal(const ClusterState& state, const NodeSpec& node,
                                       const JoinClaims& claims) {
  if (!node.member)
    return "the node names no member id: it does not take part in this cluster's consensus and cannot be a "
           "member";
  if (std::string older = tooOld(state, node); !older.empty()) return older;
  if (node.transportAddress.empty()) return "transport_address is missing";
  const NodeRecord* known = state.findNode(node.id);
  if (known != nullptr && known->spec.member != node.member && isLive(known->status))
    return "node id '" + node.id + "' is in use by a live node at " + known->spec.httpAddress;
  if (known != nullptr && known->spec.member == node.member && node.boot < known->spec.boot)
    return "node '" + node.id + "' has been started again since: this is not its newest start";
  if (known != nullptr && isOlderCopy(known->spec, node, claims.previousBoot))
    return "the data directory of node '" + node.id + "' is an older copy: it has run at " +
           known->spec.httpAddress + " since; it joins with an empty one";
  for (const auto& entry : state.nodes) {
    const NodeRecord& other = *entry.value;
    if (other.spec.id == node.id || !isLive(other.status)) continue;
    if (other.spec.transportAddress == node.transportAddress)
      return "transport address " + node.transportAddress + " is that of the live node '" + other.spec.id +
             "'";
    if (other.spec.httpAddress == node.httpAddress)
      return "http address " + node.httpAddress + " is that of the live node '" + other.spec.id + "'";
  }
  return std::nullopt;
}

}  // namespace

std::optional<std::string> certificateRefusal(std::span<const Member> members, const Peer& told) {
  const std::optional<std::string> shown = net::nameInKey(told.publicKey);
  for (const Member& member : members) {
    if (member.peer.member != told.member) continue;
    const std::optional<std::string> known = net::nameInKey(member.peer.publicKey);
    if (shown && known && *shown != *known)
      return "its certificate is of " + inQuotes(*shown) + ", and the member is known as " +
             inQuotes(*known) + "; it needs a certificate with that name, or an empty data directory";
  }
  return std::nullopt;
}

// A node names its protocol, and its cluster once it has joined one.
std::optional<std::string> forgetfulVoterRefusal(std::span<const Member> members, MemberId member,
                                                 const JoinClaims& claims) {
  const auto votes = [member](const Member& m) {
    return m.peer.member == member && m.kind == MemberKind::Voter;
  };
  if (!claims.protocol || claims.cluster || std::ranges::none_of(members, votes)) return std::nullopt;
  return "this member has a vote, and its data directory has no log: it joins with an empty data directory "
         "only";
}

bool isOlderCopy(const NodeSpec& known, const NodeSpec& node, std::optional<std::uint64_t> previousBoot) {
  return known.member == node.member && known.boot != node.boot && previousBoot &&
         *previousBoot < known.boot && known.transportAddress != node.transportAddress;
}

std::optional<Failure> joinRefusal(const ClusterState& state, const NodeSpec& node,
                                   const JoinClaims& claims) {
  if (auto reason = claimRefusal(*state.facts, claims)) return Failure{Status::Conflict, *reason};
  if (state.tombstones.find(BigEndianKey(node.member)) != nullptr)
    return Failure{
        Status::Stale,
        "member " + hex64(node.member.value) + " was removed from the cluster" +
            (wasRemovedAutomatically(state, node.member) ? " " + std::string(kRemovedAutomatically) : "") +
            ": it comes back with an empty data directory only"};
  if (auto reason = nodeRefusal(state, node, claims)) return Failure{Status::Conflict, *reason};
  return std::nullopt;
}

}  // namespace clusterkit
