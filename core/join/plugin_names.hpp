// The plugins that all nodes of a cluster must have alike, by their ids. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace clusterkit {

// Empty: the node did not say. Such a name fits every other.
struct PluginNames {
  std::string transport = {}, consensus = {};

  void note(std::string_view kind, const std::string& id);  // other kinds are ignored
  friend bool operator==(const PluginNames&, const PluginNames&) = default;
};

// "plugins.transport: this node has 'tls', n1 has 'zmq'", for each that differs; nothing: the two nodes fit.
std::optional<std::string> pluginMismatch(const std::string& one, const PluginNames& ofOne,
                                          const std::string& other, const PluginNames& ofOther);

}  // namespace clusterkit
