// The error for a filter that is malformed, does not fit its list, or exceeds a limit.
#pragma once

#include <stdexcept>
#include <string>
#include <string_view>

#include "base/text.hpp"
#include "base/utf8.hpp"

namespace clusterkit::consul::filter {

// The message is one line.
class FilterError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// Returns the first 80 bytes of a client's text in double quotes, as in Consul's messages.
inline std::string cited(std::string_view text) { return '"' + oneLine(cutUtf8(text, 80)) + '"'; }

}  // namespace clusterkit::consul::filter
