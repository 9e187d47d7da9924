// The text of the Date header (RFC 9110, section 6.6.1).
#pragma once

#include <ctime>
#include <string>

namespace clusterkit::http {

// HttpDate caches the text, so that it is formatted at most once per second. Only one thread may use it.
class HttpDate {
 public:
  // Returns a text like "Tue, 14 Nov 2023 22:13:20 GMT". The next call may change it.
  const std::string& at(std::time_t now);

 private:
  std::time_t second_ = -1;
  std::string text_;
};

}  // namespace clusterkit::http
