// The rules of sinks, for both interfaces.
#pragma once

#include "cli/kit/harness/rule.hpp"

namespace clusterkit::kit {

const Kind& sinkKind();

}  // namespace clusterkit::kit
