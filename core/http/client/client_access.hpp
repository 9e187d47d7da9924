// A client's credentials, and the CAs by which it verifies servers.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

namespace clusterkit::http {

class ClusterMemory;

// Scheme selects the protocol for an address that begins with neither "http://" nor "https://".
enum class Scheme : std::uint8_t {
  Plain,
  Tls,
  // Falls back to plain HTTP if the server has no TLS. This is for a cluster that is enabling TLS.
  TlsOrPlain,
};

struct ClientAccess {
  // The token is sent as "Authorization: Bearer".
  std::string token = {};
  // This file replaces `token`. It is read for each request, so it may change.
  std::string tokenFile = {};
  Scheme scheme = Scheme::Plain;
  // This PEM file has the CAs of servers. If it is empty, the system's CAs are used.
  std::string authorities = {};
  // These are the client's PEM files. Set both or neither.
  std::string certificate = {}, key = {};
  // If this is set, every request names the cluster that it has recorded, and every response updates it.
  std::shared_ptr<ClusterMemory> memory = {};
};

}  // namespace clusterkit::http
