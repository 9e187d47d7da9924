// The ids of the plugins that must be the same on all nodes of a cluster. Everything is pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace clusterkit {

// An empty id means that the node did not report it, and matches every other id.
struct PluginNames {
  std::string transport = {}, consensus = {};
  std::string nextTransport = {}, nextConsensus = {};  // The node is to change to these plugins.

  // Sets the id for `kind`, and ignores other kinds. `state` is that of facade::PluginView.
  void note(std::string_view kind, const std::string& id, std::string_view state = {});
  friend bool operator==(const PluginNames&, const PluginNames&) = default;
};

// Describes each difference, such as "plugins.transport: this node has 'tls', n1 has 'zmq'". `one` and
// `other` name the nodes in that text. Returns nothing if the plugins match.
std::optional<std::string> pluginMismatch(const std::string& one, const PluginNames& ofOne,
                                          const std::string& other, const PluginNames& ofOther);

}  // namespace clusterkit
