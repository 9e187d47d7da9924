// What a server knows of a client from its certificate.
#pragma once

#include <chrono>
#include <string>

namespace clusterkit::tls {

struct ClientIdentity {
  std::string name;   // This is empty if the client showed no certificate, or one without a usable name.
  std::string fault;  // This says why the certificate has no usable name.
  // The first certificate of the chain expires at this time. It is max() without a certificate.
  std::chrono::sys_seconds ends = std::chrono::sys_seconds::max();

  bool endsWithin(std::chrono::milliseconds time) const {
    return ends != std::chrono::sys_seconds::max() &&
           ends <= std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now() + time);
  }
};

}  // namespace clusterkit::tls
