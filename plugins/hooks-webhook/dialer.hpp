// Makes connections: name, TCP, TLS.
#pragma once

#include <memory>

#include "http/client/client_connection.hpp"
#include "settings.hpp"

namespace clusterkit::webhook {

class Dialer {
 public:
  // Throws clusterkit::Error(CK_INVALID) when a certificate or key cannot be read.
  explicit Dialer(const Settings& settings);

  // A new connection, to the first address that takes one and passes the TLS handshake. The name is looked up
  // anew. Throws http::ExchangeError, or std::exception with what the last address said. [any]
  std::unique_ptr<http::ClientConnection> dial(http::WaitLimits limits) const;

 private:
  const Address server_;
  const std::chrono::nanoseconds connectTimeout_;
  const std::shared_ptr<const tls::Context> tls_;  // null for http
};

}  // namespace clusterkit::webhook
