// Adds the routes of groups and workers. The arguments must outlive the router.
#pragma once

#include "api/common/backends.hpp"
#include "api/common/client_limits.hpp"
#include "api/common/router.hpp"

namespace clusterkit::http {

void addGroupsRoutes(Router& router, const Backends& backends);
void addGroupChangesRoutes(Router& router, const Backends& backends);
void addWorkersRoutes(Router& router, const Backends& backends, ClientLimits& limits);

}  // namespace clusterkit::http
