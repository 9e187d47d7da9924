// Adds the routes for checks, explanations and simulations. Arguments that are passed by reference must
// outlive the router, except for the shared pointers.
#pragma once

#include <memory>

#include "api/common/access_gate.hpp"
#include "api/common/backends.hpp"
#include "api/common/router.hpp"
#include "api/explain/inquiries.hpp"

namespace clusterkit::http {

void addCheckRoutes(Router& router, const AccessGate& gate, const std::shared_ptr<Inquiries>& inquiries);
void addExplainRoutes(Router& router, const Backends& backends, const std::shared_ptr<Inquiries>& inquiries);
void addSimulateRoutes(Router& router, const Backends& backends, const std::shared_ptr<Inquiries>& inquiries);

// Responds to the dry run of a drain, whose route is among those of the nodes.
void respondWithDrainForecast(const Cluster& cluster, Inquiries& inquiries, Call& call);

}  // namespace clusterkit::http
