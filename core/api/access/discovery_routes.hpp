// The routes that a protected cluster serves to every machine. The list is closed, so a new route is refused
// there until it is added. The function is pure.
#pragma once

#include <string_view>

#include "http/common/message.hpp"

namespace clusterkit::http {

// `pattern` is that of a route on the API's port or on Consul's. Routes that need no permission are not
// listed.
bool isDiscovery(Method method, std::string_view pattern);

}  // namespace clusterkit::http
