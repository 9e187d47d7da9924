// Adds the routes of the key-value store. The arguments must outlive the router.
#pragma once

#include "api/common/backends.hpp"
#include "api/common/router.hpp"

namespace clusterkit::http {

void addKvRoutes(Router& router, const Backends& backends);
void addWatchRoutes(Router& router, const Backends& backends);

}  // namespace clusterkit::http
