// What a node says of itself when another one asks at its address (GET /v1/status), and who asks. Pure.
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
  std::string address;  // where it answered
  NodeId node;
  Peer peer;  // without an endpoint when its version does not tell it
  std::uint64_t boot = 0, previousBoot = 0;
  ClusterId cluster;  // 0: none that it knows of
  std::string clusterName;
  bool takesPart = false;  // its consensus runs
  bool hasLeader = false;
  // Of a node without a cluster and without data: which of its seeds is to found one.
  std::optional<std::string> founder;
  PluginNames plugins = {};
};

// Nothing when another program answered.
std::optional<ScannedPeer> parsePeerStatus(const std::string& address, std::string_view status);

// Told along with the question, in the header http::kAskerHeader.
struct Asker {
  std::string address;
  MemberId member;
  std::uint64_t boot = 0;
  ClusterId cluster;  // 0: none yet
  NodeId expected =
      {};  // which node of its cluster it looks for at the asked address; empty: whoever is there
  PluginNames plugins = {};  // not in the header: the asker compares them with those in the status

  friend bool operator==(const Asker&, const Asker&) = default;
};
std::string toText(const Asker& asker);
std::optional<Asker> parseAsker(const std::string& text);

// The latest generation among these that supersedes `own`; 0 when none does.
ClusterId successorOf(ClusterId own, std::span<const ScannedPeer> seen);

}  // namespace clusterkit
