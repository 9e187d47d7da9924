// Asks the nodes of a cluster what `clusterkit check` looks at.
#pragma once

#include <functional>
#include <memory>

#include "diagnosis/diagnosis.hpp"
#include "diagnosis/source.hpp"

namespace clusterkit::diagnosis {

// To a node of the list, by its id or its address. [any]
using Connect = std::function<std::unique_ptr<Source>(const NodeAnswer& node)>;

// `client`: of any node. The others are asked at their addresses in its list, several at a time; those that do not
// answer are in the result with the reason. Throws what the client throws when this one does not answer.
ClusterAnswer askCluster(Source& client, const Connect& connect);

}  // namespace clusterkit::diagnosis
