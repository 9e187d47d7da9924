// Formats lists, counts and times for people. The functions are pure.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "cluster/model/state.hpp"

namespace clusterkit::explain {

// These return "a", "a and b" or "a, b and c". A long list is cut, and ends like "and 7 more".
std::string listOf(const std::vector<std::string>& names);
std::string listOf(const ClusterState& state, std::span<const MemberId> members);
std::string listOf(const std::vector<PartitionId>& partitions);
std::vector<NodeId> idsOf(const ClusterState& state, std::span<const MemberId> members);

std::string countOf(std::size_t number, const std::string& one);  // "1 node", "2 nodes"
std::string copiesInWords(std::size_t number);                    // "1 copy", "2 copies"
// Returns a phrase such as "in about 7s" or "in about 5m", or "now" if the time has come.
std::string whenFrom(WallTime now, WallTime then);

// Returns the error message for a name that is not among `names`, with a suggestion if one is similar.
std::string noSuch(const std::string& kind, const std::string& name, const std::vector<std::string>& names);
std::vector<NodeId> nodeIds(const ClusterState& state);

}  // namespace clusterkit::explain
