// What a sink is made for.
#pragma once

#include <cstdint>

namespace clusterkit {

enum class SinkUse : std::uint8_t {
  Run,   // the start of a node: a sink that dies does not keep the node from starting
  Check  // --check-config and a reload: somebody wants to know whether the sink works
};

}  // namespace clusterkit
