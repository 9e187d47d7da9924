// Checks a file: chooses the components and rules that a request names, and runs them.
#pragma once

#include <functional>
#include <string>

#include "cli/kit/report.hpp"
#include "cli/kit/request.hpp"

namespace clusterkit::kit {

// Runs the rules, and passes the report's text to `show` piece by piece. Throws std::invalid_argument if the
// file cannot be read or the request does not fit it, std::runtime_error if the node for a sink does not
// start, and Interrupted after a signal.
Report check(const Request& request, const std::function<void(const std::string&)>& show);

}  // namespace clusterkit::kit
