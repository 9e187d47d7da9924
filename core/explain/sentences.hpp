// Lists, counts and times in words.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "cluster/model/state.hpp"

namespace clusterkit::explain {

// "a", "a and b", "a, b and c"; of a long list the first ones, "and 7 more".
std::string listOf(const std::vector<std::string>& names);
std::string listOf(const ClusterState& state, std::span<const MemberId> members);
std::string listOf(const std::vector<PartitionId>& partitions);
std::vector<NodeId> idsOf(const ClusterState& state, std::span<const MemberId> members);

std::string countOf(std::size_t number, const std::string& one);  // "1 node", "2 nodes"
std::string copiesInWords(std::size_t number);                    // "1 copy", "2 copies"
// "in about 7s", "in about 5m"; "now" when the time has come.
std::string whenFrom(WallTime now, WallTime then);

// The line for a name that is not among `names`.
std::string noSuch(const std::string& kind, const std::string& name, const std::vector<std::string>& names);
std::vector<NodeId> nodeIds(const ClusterState& state);

}  // namespace clusterkit::explain
