// A store's link to a node in the same process.
#pragma once

#include <memory>

#include "clients/cpp/sharding/node_link.hpp"

namespace clusterkit {

class RunningNode;
// `node` must have started, and must outlive the link.
std::unique_ptr<NodeLink> linkInside(RunningNode& node);

}  // namespace clusterkit
