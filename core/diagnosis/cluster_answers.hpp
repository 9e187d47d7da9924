// Asks the nodes of a cluster what `clusterkit check` looks at.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "diagnosis/diagnosis.hpp"
#include "diagnosis/source.hpp"

namespace clusterkit::diagnosis {

// To a node of the list, by its id or its address. [any]
using Connect = std::function<std::unique_ptr<Source>(const NodeAnswer& node)>;

// Who is asked for what all nodes agree on. With OfFirstNode the others get only /v1/status and /v1/sinks.
enum class Topology : std::uint8_t { OfLeader, OfFirstNode };

// `client`: of any node. The others are asked at their addresses in its list, several at a time; those that do not
// answer are in the result with the reason. Throws what the client throws when this one does not answer.
ClusterAnswer askCluster(Source& client, const Connect& connect, Topology topology = Topology::OfLeader);

}  // namespace clusterkit::diagnosis
