// Adds the routes for applications, with one function for each *_handler.cpp. The arguments must outlive the
// router.
#pragma once

#include "api/common/backends.hpp"
#include "api/common/router.hpp"
#include "api/common/topology_view.hpp"

namespace clusterkit::http {

void addEventsRoutes(Router& router, const Backends& backends);
void addLifecycleRoutes(Router& router, const Backends& backends);
void addLookupRoutes(Router& router, const Backends& backends, TopologyCache& topology);
void addPartitionsRoutes(Router& router, const Backends& backends);
void addInstancesRoutes(Router& router, const Backends& backends);
void addServicesRoutes(Router& router, const Backends& backends);
void addSessionsRoutes(Router& router, const Backends& backends);

}  // namespace clusterkit::http
