// What all requests about groups share.
#pragma once

#include <string>
#include <string_view>

#include "http/client/http_client.hpp"

namespace clusterkit::cli {

std::string groupTarget(const std::string& group);

// As checked(), and it tells a node without groups from a group that is not there.
std::string groupResponse(const http::ClientAnswer& response);

// Characters that drive a terminal or turn the direction of a line become escapes, such as \u009b. JSON stays JSON.
std::string printable(std::string_view text);

}  // namespace clusterkit::cli
