// The node in the same process, as a store sees it.
#pragma once

#include <memory>

#include "sharding/store_home.hpp"

namespace clusterkit {

class RunningNode;
std::unique_ptr<StoreHome> homeIn(RunningNode& node);

}  // namespace clusterkit
