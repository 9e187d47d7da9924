// Tells an operator what unauthenticated clients on the network could do to a node, and how to prevent it.
#pragma once

#include <string>

#include "cluster/model/access.hpp"
#include "net/address.hpp"

namespace clusterkit {

// Exposure holds the security-relevant facts of a node. It is a plain value.
struct Exposure {
  // These are the listen addresses of the API, the transport and Consul's API.
  Address api{"localhost"}, transport{"localhost"};
  Address consul{"localhost"};
  // The API uses TLS.
  bool tls = false;
  // Consul's API uses TLS.
  bool consulTls = false;
  AccessMode access = AccessMode::Open;
  // The nodes share a cluster secret.
  bool secret = false;
  // The transport accepts only nodes that present a certificate.
  bool certificates = false;

  // Returns one line of advice. It is empty if only this machine can reach the node, or if nothing is left to
  // configure.
  std::string advice() const;
};

}  // namespace clusterkit
