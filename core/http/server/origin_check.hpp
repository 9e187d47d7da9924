// Keeps web pages of other sites from using a browser as their way in. Pure.
#pragma once

#include <optional>

#include "http/common/message.hpp"
#include "http/server/host_names.hpp"

namespace clusterkit::http {

// Returns a refusal for a browser's request that changes something, unless its page has the same origin.
std::optional<Error> checkOrigin(const Request& head, const HostNames& hosts);

}  // namespace clusterkit::http
