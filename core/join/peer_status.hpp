// What a node reports about itself to another node (GET /v1/status), and how the asking node identifies
// itself. The functions are pure.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/cluster_types.hpp"
#include "cluster/model/node.hpp"
#include "join/plugin_names.hpp"

namespace clusterkit {

struct ScannedPeer {
  std::string address;  // The node responded at this HTTP address.
  NodeId node;
  Peer peer;  // The endpoint is empty if the node's version does not report it.
  std::uint64_t boot = 0, previousBoot = 0;
  ClusterId cluster;  // This is 0 if the node knows of no cluster.
  std::string clusterName;
  bool runsConsensus = false;    // The node's consensus is running.
  std::optional<NodeId> leader;  // The ID is empty if the node has not applied the leader's record yet.
  // This is set only for a node without a cluster and without data. It is the seed that must bootstrap.
  std::optional<std::string> founder;
  PluginNames plugins = {};
  LogIndex commitIndex = {};
  bool leadsAlone = false;  // It is the leader, and the only voter.
  bool nonVoter = false;    // It has node.voter = false, and its consensus has voters.
  FeatureLevel level = 0;   // This is the cluster's feature level, as far as the node has applied its log.
  bool isMigrating = false;
};

// Returns the remedy if `peer` runs a cluster below kOldestLiveLevel, as only an older version does.
std::optional<std::string> whyNotBeside(const ScannedPeer& peer);

// Parses the body of GET /v1/status. Returns nothing if it is not the status of a node.
std::optional<ScannedPeer> parsePeerStatus(const std::string& address, std::string_view status);

// Asker identifies the requesting node. It is sent in the header http::kAskerHeader.
struct Asker {
  std::string address;
  MemberId member;
  std::uint64_t boot = 0;
  ClusterId cluster;  // This is 0 if the node has no cluster yet.
  // The asker expects this node of its cluster at the address. Empty means any node.
  NodeId expected = {};
  PluginNames plugins = {};  // These are not sent. The asker compares them with those in the status.
  bool nonVoter = false;     // This is not sent either. It means the same as in ScannedPeer.

  friend bool operator==(const Asker&, const Asker&) = default;
};
// These convert to and from the header's value. parseAsker() returns nothing for a malformed one.
std::string toText(const Asker& asker);
std::optional<Asker> parseAsker(const std::string& text);

// Returns the latest cluster generation in `seen` that supersedes `own`, or 0 if there is none.
ClusterId successorOf(ClusterId own, std::span<const ScannedPeer> seen);

}  // namespace clusterkit
