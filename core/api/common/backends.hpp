// Lets the handlers use the names of facade/ without qualification.
#pragma once

#include "facade/backends.hpp"
#include "facade/cluster_health.hpp"
#include "facade/leader_calls.hpp"

namespace clusterkit::http {

using namespace facade;
using facade::Failure;  // hides the Failure of a plugin's call

}  // namespace clusterkit::http
