// Decides which node bootstraps a cluster whose nodes know only each other's addresses (cluster.seeds). The
// functions are pure.
//
// Exactly one node may bootstrap, regardless of the start order: the one whose address sorts first among the
// seeds. It waits until a majority of the seeds responds and none of those has data, so that a lost data
// directory does not start a second cluster.
//
// A seed that responds as a non-voter (node.voter = false) is left out of both the order and the majority.
// One that does not respond may be a voter, and counts.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "join/peer_status.hpp"

namespace clusterkit {

// Returns the seed that bootstraps the cluster, or an empty string if there are no seeds.
std::string bootstrapSeedAmong(const std::vector<std::string>& seeds);

struct SeedResponse {
  std::string seed;
  std::optional<ScannedPeer> seen;  // This is unset if no node responded there.
};

// Returns the seed that bootstraps the cluster once the non-voters are left out, or an empty string if none
// is left.
std::string bootstrapSeedAmong(std::span<const SeedResponse> responses, const Asker& self);

inline constexpr const char* kNonVoterNeedsSeeds =
    "this node has node.voter = false, so it does not bootstrap a cluster: put a node that may vote into "
    "cluster.seeds, or restart with node.voter = true";

// Returns, in one line, why this node without data must not bootstrap a cluster yet. Returns nothing if it
// must bootstrap now. `responses` has one entry for each seed.
std::optional<std::string> whyNotBootstrap(std::span<const SeedResponse> responses, const Asker& self);

}  // namespace clusterkit
