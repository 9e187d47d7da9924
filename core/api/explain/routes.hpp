// A function for each *_handler.cpp. What is given by reference outlives the router.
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

}  // namespace clusterkit::http
