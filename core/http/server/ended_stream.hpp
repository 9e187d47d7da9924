// The response for a browser whose event stream cannot be served now.
#pragma once

#include <string_view>

#include "http/common/message.hpp"

namespace clusterkit::http {

// Returns an event stream that ends at once with `reason`. An EventSource reconnects after it with its
// Last-Event-ID, but never after a status other than 200 (WHATWG HTML, "Server-sent events", processing
// model).
Response endedStream(std::string_view reason);

}  // namespace clusterkit::http
