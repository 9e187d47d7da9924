// The time in which a certificate is valid.
#pragma once

#include <chrono>
#include <string>

namespace clusterkit::tls {

struct Period {
  std::string name;  // This is the certificate's holder. It may be empty.
  std::chrono::sys_seconds begins, ends;
};

}  // namespace clusterkit::tls
