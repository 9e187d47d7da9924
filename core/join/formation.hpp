// Who founds a cluster whose nodes are told nothing but each other's addresses (cluster.seeds). It must be one of
// them only, whoever starts first: the one whose address is the first among the seeds. It waits until a majority of
// them answers, and none of those has data, so that a lost folder does not begin a second cluster. Pure.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "join/peer_status.hpp"

namespace clusterkit {

// Empty without seeds.
std::string founderAmong(const std::vector<std::string>& seeds);

struct SeedAnswer {
  std::string seed;
  std::optional<ScannedPeer> seen;  // nothing: nobody is there
};

// What a node without data waits for before it founds a cluster, in one line; nothing: it founds one now.
std::optional<std::string> whyNotFound(std::span<const SeedAnswer> answers, const Asker& self);

}  // namespace clusterkit
