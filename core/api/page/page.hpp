// The files below /ui/, and the redirects that lead a browser there.
#pragma once

#include "http/common/message.hpp"

namespace clusterkit::http {

bool asksForPage(const Request& head);
Response pageResponseTo(const Request& request);  // one that asksForPage()

}  // namespace clusterkit::http
