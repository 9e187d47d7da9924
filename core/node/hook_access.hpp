// Works out how the hooks of a node reach its HTTP API.
#pragma once

#include <string>

#include "config/sections/http_section.hpp"

namespace clusterkit {

// Both addresses have the form HOST:PORT, or https://HOST:PORT.
struct HookAccess {
  // This is the address that the node advertises.
  std::string address;
  // This address works from the node's machine. It is the advertised one if the node has no other that
  // `allowed_hosts` accepts and its certificate is valid for.
  std::string localAddress;
  // This is the path of `tls_authorities`, if a client needs that file to verify the node. Otherwise it is
  // empty.
  std::string authorities;
};

// Reads the TLS files, so do not call it on the node loop. It does not fail for files that cannot be used,
// because the HTTP server reports those.
HookAccess hookAccessOf(const HttpSettings& http);

}  // namespace clusterkit
