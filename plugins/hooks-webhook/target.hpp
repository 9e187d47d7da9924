// Where the events go: the `url` of a section, taken apart. Pure.
#pragma once

#include <string>

#include "net/url.hpp"

namespace clusterkit::webhook {

// http or https, without user, password and fragment. Throws std::invalid_argument; the text says what is
// allowed and repeats nothing of the url that may be secret. Logs and errors name the authority of the result,
// never its path, which may hold a secret.
Url parseTarget(const std::string& url);

}  // namespace clusterkit::webhook
