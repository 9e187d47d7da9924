// Collects from the nodes of a cluster what `clusterkit check` examines.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "diagnosis/diagnosis.hpp"
#include "diagnosis/source.hpp"

namespace clusterkit::diagnosis {

// Returns a source for a listed node, found by its id or its address. Several threads call it at once.
using Connect = std::function<std::unique_ptr<Source>(const NodeResponse& node)>;

// Selects the node that provides the replicated data. With OfFirstNode, the other nodes only get requests for
// /v1/status and /v1/sinks.
enum class Topology : std::uint8_t { OfLeader, OfFirstNode };

// Queries the cluster, and blocks until it is done. `client` is connected to any node. The others are queried
// at the addresses in that node's list, several at a time; those that do not respond appear in the result
// with the reason. Throws what `client` throws if its node does not respond.
ClusterResponse askCluster(Source& client, const Connect& connect, Topology topology = Topology::OfLeader);

}  // namespace clusterkit::diagnosis
