// How the `service` commands address one instance, and how they name it in their output.
#pragma once

#include <string>

#include "cli/common/answers.hpp"

namespace clusterkit::cli {

// Returns the path of the instance that the arguments name, then `action`, then the flags as a query.
std::string serviceTarget(const Arguments& arguments, const std::string& action = {});
// Returns a text such as "web (web-1) at node node-2". Throws JsonError if the response lacks a field.
std::string instanceOf(const JsonBody& response);

}  // namespace clusterkit::cli
