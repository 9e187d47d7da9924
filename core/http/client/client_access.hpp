// What a client shows to a server, and what it wants to see of one.
#pragma once

#include <cstdint>
#include <string>

namespace clusterkit::http {

// Of an address without a scheme; "http://…" and "https://…" say it themselves.
enum class Scheme : std::uint8_t {
  Plain,
  Tls,
  TlsOrPlain,  // plain when the server speaks no TLS: while a cluster takes it up
};

struct ClientAccess {
  std::string token = {};      // sent as "Authorization: Bearer"
  std::string tokenFile = {};  // in place of `token`: read for each request, so that it may change
  Scheme scheme = Scheme::Plain;
  std::string authorities = {};            // PEM file, of servers; empty: those of the system
  std::string certificate = {}, key = {};  // PEM files, of the client; both or none
};

}  // namespace clusterkit::http
