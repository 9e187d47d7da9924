// Compares the addresses that nodes publish for the followed service, as text and without resolving names.
// The functions are pure. Decisions of apply depend on them, so a change needs a new feature level.
#pragma once

#include <optional>
#include <string>

#include "cluster/model/state.hpp"
#include "net/address.hpp"

namespace clusterkit {

struct PublishedServer {
  const NodeRecord* node = nullptr;  // It points into the state.
  Address address;
  std::string machine;       // This is the host of the node's HTTP address.
  bool isLocalOnly = false;  // On another node's machine, the address leads to that machine.
  bool isInUse = false;      // Its hooks have started, and it has not taken the address from another node.
};

// Returns nothing for a service without a port, because hooks do not find such a service by its address.
std::optional<PublishedServer> publishedServer(const ClusterState& state, const NodeRecord& node);
// Says why the address of `own` may lead to the server of `other`, or returns an empty string.
std::string conflictOf(const PublishedServer& own, const PublishedServer& other);

}  // namespace clusterkit
