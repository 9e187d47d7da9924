// What clients ask for and this cluster does not have, with the answer that lets them go on.
#pragma once

#include "api/common/router.hpp"
#include "consul/wire/options.hpp"
#include "facade/leader_calls.hpp"

namespace clusterkit::consul {

void addFixedAnswers(http::Router& router, const facade::Cluster& api, const Options& options);

}  // namespace clusterkit::consul
