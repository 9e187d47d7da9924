// The names of facade/ are at home in the handlers.
#pragma once

#include "facade/backends.hpp"
#include "facade/cluster_health.hpp"
#include "facade/leader_calls.hpp"

namespace clusterkit::http {

using namespace facade;
using facade::Failure;  // not that of a plugin's call

}  // namespace clusterkit::http
