// Fixed responses for features of Consul that ClusterKit lacks, so that clients can continue.
#pragma once

#include "api/common/router.hpp"
#include "consul/wire/options.hpp"
#include "facade/leader_calls.hpp"

namespace clusterkit::consul {

void addFixedResponses(http::Router& router, const facade::Cluster& api, const Options& options);

}  // namespace clusterkit::consul
