// What a browser is told that cannot have its event stream now.
#pragma once

#include <string_view>

#include "http/common/message.hpp"

namespace clusterkit::http {

// A stream that ends at once: an EventSource comes back after it, with the Last-Event-ID that it had, and never
// after a status other than 200 (WHATWG HTML, "Server-sent events", processing model).
Response endedStream(std::string_view reason);

}  // namespace clusterkit::http
