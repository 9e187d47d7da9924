// Serves the web UI's files below /ui/, and the redirects that lead a browser there.
#pragma once

#include "http/common/message.hpp"

namespace clusterkit::http {

bool asksForPage(const Request& head);
Response pageResponseTo(const Request& request);  // requires asksForPage(request)

}  // namespace clusterkit::http
