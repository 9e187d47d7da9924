// What a server knows of a client from its certificate.
#pragma once

#include <chrono>
#include <string>

namespace clusterkit::tls {

struct ClientIdentity {
  std::string name;   // empty: it showed no certificate, or one that names nobody
  std::string fault;  // why its certificate names nobody
  // When the certificate or one above it ends.
  std::chrono::sys_seconds ends = std::chrono::sys_seconds::max();

  bool endsWithin(std::chrono::milliseconds time) const {
    return ends != std::chrono::sys_seconds::max() &&
           ends <= std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now() + time);
  }
};

}  // namespace clusterkit::tls
