// The node in the same process, as a store sees it.
#pragma once

#include <memory>

#include "clients/cpp/sharding/node_link.hpp"

namespace clusterkit {

class RunningNode;
std::unique_ptr<NodeLink> linkInside(RunningNode& node);

}  // namespace clusterkit
