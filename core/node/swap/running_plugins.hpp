// Which plugins a node runs, and which ones it is to change to. Use it on the node loop.
#pragma once

#include <vector>

#include "config/chosen_plugins.hpp"
#include "facade/local_node.hpp"
#include "host/ports/transport_port.hpp"
#include "join/plugin_names.hpp"

namespace clusterkit {

class ConsensusSwap;
class TransportSwap;

struct RunningPlugins {
  // The plugins must outlive this object.
  const ChosenPlugins& chosen;
  // Each flag is true while the former plugin of that kind still runs.
  bool changesConsensus = false, changesTransport = false;
  // The configured transport has moved from its second port to the configured one.
  bool atOwnPort = false;
  // Peers reach the running transport at this address, once it has started.
  TransportAddress address = {};

  const ChosenPlugin& consensus() const {
    return changesConsensus && chosen.formerConsensus ? *chosen.formerConsensus : chosen.consensus;
  }
  const ChosenPlugin& transport() const {
    return changesTransport && chosen.formerTransport ? *chosen.formerTransport : chosen.transport;
  }
  // Returns the ids of the running plugins, and of those that the node is to change to.
  PluginNames names() const;
  // Lists the plugins for the status. Either argument is null if the node has no such object.
  std::vector<facade::PluginView> views(const ConsensusSwap* ofConsensus = nullptr,
                                        const TransportSwap* ofTransport = nullptr) const;
};

}  // namespace clusterkit
