// The purpose for which a sink is created.
#pragma once

#include <cstdint>

namespace clusterkit {

enum class SinkUse : std::uint8_t {
  Run,   // The node is starting. A sink that dies does not prevent the start.
  Check  // --check-config or a reload needs to know whether the sink works.
};

}  // namespace clusterkit
