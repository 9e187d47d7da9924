// The text of the Date header (RFC 9110, section 6.6.1).
#pragma once

#include <ctime>
#include <string>

namespace clusterkit::http {

// Written anew once a second, for thousands of answers. One thread.
class HttpDate {
 public:
  const std::string& at(std::time_t now);  // "Tue, 14 Nov 2023 22:13:20 GMT"

 private:
  std::time_t second_ = -1;
  std::string text_;
};

}  // namespace clusterkit::http
