// Why a TLS connection failed, in words that an operator can act on.
#pragma once

#include <cstdint>
#include <string>

namespace clusterkit::tls {

struct Failure {
  enum class What : std::uint8_t {
    None,
    NoTls,    // The other side responded in another protocol.
    Refused,  // The other side rejected this side's certificate, the lack of one, or its TLS version.
    Other
  };
  What what = What::None;
  std::string text;  // An example is "its certificate is for node1.example, and not for localhost".
};

// Describes the OpenSSL operation that has just failed, and clears this thread's error queue. `objection` is
// why this side rejected the other side's certificate, or empty.
Failure failureOf(const std::string& objection);

}  // namespace clusterkit::tls
