// The routes of values. What is given outlives the router.
#pragma once

#include "api/common/backends.hpp"
#include "api/common/router.hpp"

namespace clusterkit::http {

void addKvRoutes(Router& router, const Backends& backends);
void addWatchRoutes(Router& router, const Backends& backends);

}  // namespace clusterkit::http
