// What clients ask for and this cluster does not have, with the answer that lets them go on.
#pragma once

#include <string>

#include "api/common/router.hpp"
#include "facade/cluster_api.hpp"

namespace clusterkit::consul {

void addFixedAnswers(http::Router& router, http::ClusterApi& api, const std::string& datacenter);

}  // namespace clusterkit::consul
