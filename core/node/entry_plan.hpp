// Decides how a starting node gets into a cluster. The functions are pure, and any thread may call them.
//
// A wrong bootstrap creates a second, empty cluster that cannot be merged with the first. So a node that
// names other nodes asks them first, and a former member never bootstraps among its seeds.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "join/joiner.hpp"

namespace clusterkit {

// EntryFacts is what a node knows at its start, from its data directory and its configuration.
struct EntryFacts {
  bool isSuperseded = false;  // An earlier run has found that the cluster continues without this node.
  bool hasLog = false;        // The store holds a cluster's log or snapshot.
  bool hasLostLog = false;    // The data directory has been a member, but its log is gone.
  std::vector<std::string> seeds = {};   // These are the addresses in cluster.seeds.
  std::vector<std::string> rejoin = {};  // These are the addresses in cluster.rejoin.
  // These were the node's peers before it was removed automatically (datadir/rejoin_mark.hpp).
  std::vector<std::string> formerPeers = {};
};

enum class EntryKind : std::uint8_t {
  StayRetired,  // The node takes no part in any cluster.
  Restart,
  Join,  // The node asks its seeds and former peers. A new node may be the seed that bootstraps.
  // The node joins a cluster at cluster.rejoin only if that already lists it, and otherwise bootstraps.
  RejoinOrBootstrap,
  Bootstrap,
};

// A node that has lost its log, and has neither seeds nor former peers, never gets here: Startup has refused
// to start it.
EntryKind chooseEntry(const EntryFacts& facts);

// Returns whom the node `id` asks, and whether it may bootstrap. The caller adds the body and the asker.
// chooseEntry() must be Join or RejoinOrBootstrap.
Joiner::Request planJoin(const EntryFacts& facts, const NodeId& id);

// Returns whether the node has belonged to a cluster, although it has no log now.
inline bool wasMember(const EntryFacts& facts) { return facts.hasLostLog || !facts.formerPeers.empty(); }

}  // namespace clusterkit
