// What strangers on the network could do with this node, and what an operator sets against it. Pure.
#pragma once

#include <string>

#include "net/address.hpp"

namespace clusterkit {

struct Exposure {
  Address api{"localhost"}, transport{"localhost"};  // where this node listens
  Address consul{"localhost"};                       // likewise, for clients of Consul
  bool tls = false;                                  // at the API
  bool consulTls = false;
  bool closed = false;        // who asks the API without a token is refused
  bool secret = false;        // the nodes have one
  bool certificates = false;  // the transport takes only nodes with one

  // One line; empty: only this machine reaches the node, or nothing is left to set.
  std::string advice() const;
};

}  // namespace clusterkit
