// The section [http].
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "config/sections/section_schema.hpp"
#include "http/common/ip_format.hpp"
#include "net/address.hpp"
#include "tls/context.hpp"

namespace clusterkit {

struct HttpSettings {
  // This is the entry of the key `listen` that the transport and the advertised address follow.
  Address listen;
  // These are the other entries of that key. None of them has port 0.
  std::vector<Address> alsoListen;
  // If this is unset, the node advertises the address that `listen` was bound to.
  std::optional<Address> advertise;
  http::IpFormat ipFormat = http::IpFormat::Address;
  std::vector<std::string> allowedHosts;
  // TLS is off if there is no certificate.
  tls::Files tls;
  tls::ClientCertificates tlsClients = tls::ClientCertificates::None;
  bool alsoPlain = false;
  std::uint64_t maxTargetSize = 0, maxHeaderSize = 0, maxHeaders = 0, maxBodySize = 0;
  std::uint64_t threads = 1;
  std::uint64_t maxConnections = 0, maxConnectionsPerSource = 0;
  std::uint64_t maxBodyMemory = 0, maxResponseMemory = 0, maxStreamBacklog = 0;
  // The limit applies to each client address. 0 means no limit.
  std::uint64_t maxWritesPerSecond = 0;
  Duration requestTimeout{}, answerTimeout{}, writeTimeout{}, idleTimeout{};
  // The node sets this at its start if `listen` has port 0. No key configures it.
  std::uint16_t reservedPort = 0;

  Address boundAddress() const { return {listen.host, listen.port != 0 ? listen.port : reservedPort}; }
};

SectionSchema httpSection();
HttpSettings readHttp(const CheckedOptions& options);

}  // namespace clusterkit
