// What kind of answer a client asks for.
#pragma once

#include "http/common/message.hpp"

namespace clusterkit::http {

// True when an Accept header names the media type itself, and not with the weight 0 (RFC 9110, section
// 12.5.1). Ranges such as */* do not: who takes anything gets what the route gives by default.
bool asksFor(const Request& request, std::string_view mediaType);
// Likewise for gzip in Accept-Encoding (section 12.5.3).
bool acceptsGzip(const Request& request);

// Appends a newline to an uncompressed JSON body if the client is curl, so that the shell's prompt starts on a new
// line. Other clients get the exact bytes: released CLIs would escape the newline, and nodes verify a signature.
void endJsonLineForCurl(const Request& request, Response& response);

}  // namespace clusterkit::http
