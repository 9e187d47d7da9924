// Our own checks of a request's head, beyond what the parser library refuses. Pure.
// Each returns the error, or nothing when all is well.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "http/common/errors.hpp"
#include "http/common/message.hpp"

namespace clusterkit::http {

// The raw bytes of request line and headers, the closing empty line included: lines end with CRLF and nothing
// else, no control characters, no folded lines.
std::optional<Error> checkHeadBytes(std::string_view block);

struct BodyFraming {
  bool chunked = false;
  std::uint64_t length = 0;
};

// Content-Length and Transfer-Encoding as of RFC 9112 section 6, every ambiguity refused.
std::optional<Error> checkFraming(const Headers& headers, bool http11, BodyFraming& out);

// Host: exactly one for HTTP/1.1, at most one for 1.0, and of a sane form.
std::optional<Error> checkHost(const Headers& headers, bool http11);

// "/path?query" or "http://host/path?query" into the request's parts (RFC 9112, section 3.2).
std::optional<Error> splitTarget(std::string_view target, Request& into);

// Whether `bytes` begin with the request line of a GET of one of `paths`.
bool beginsGetOf(std::string_view bytes, const std::vector<std::string>& paths);

}  // namespace clusterkit::http
