// Checks a file: chooses the components and rules that a request names, and runs them.
#pragma once

#include <functional>
#include <string>

#include "cli/kit/report.hpp"
#include "cli/kit/request.hpp"

namespace clusterkit::kit {

// `show` gets the text of the report, part by part. Throws std::invalid_argument for a request that does not fit the
// file, and Interrupted.
Report check(const Request& request, const std::function<void(const std::string&)>& show);

}  // namespace clusterkit::kit
