// Helpers for all requests about groups.
#pragma once

#include <string>

#include "http/client/http_client.hpp"

namespace clusterkit::cli {

// Returns the group's path in the API.
std::string groupTarget(const std::string& group);

// Works like checked(), and distinguishes a node whose version has no groups from a missing group.
std::string groupResponse(const http::ClientAnswer& response);

}  // namespace clusterkit::cli
