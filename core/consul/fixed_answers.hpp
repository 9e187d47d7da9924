// What clients ask for and this cluster does not have, with the answer that lets them go on.
#pragma once

#include <string>

#include "api/common/router.hpp"
#include "facade/leader_calls.hpp"

namespace clusterkit::consul {

void addFixedAnswers(http::Router& router, const facade::Cluster& api, const std::string& datacenter);

}  // namespace clusterkit::consul
