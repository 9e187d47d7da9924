// What all requests about groups share.
#pragma once

#include <string>

#include "http/client/http_client.hpp"

namespace clusterkit::cli {

std::string groupTarget(const std::string& group);

// As checked(), and it tells a node without groups from a group that is not there.
std::string groupResponse(const http::ClientAnswer& response);

}  // namespace clusterkit::cli
