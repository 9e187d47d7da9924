// The plugins of one member in a run with swaps. Like its disk, they outlive its processes.
#pragma once

#include <cstdint>

namespace clusterkit::sim {

struct PluginSetup {
  bool etcd = false, secondTransport = false;
  friend bool operator==(const PluginSetup&, const PluginSetup&) = default;
};

struct NodePlugins {
  PluginSetup configured = {};
  PluginSetup recorded = {};  // This stands for folder.json.
  std::uint64_t joinedLog = 0;
  bool joinsShiftedLog = false;
  bool wrongPrefix = false;  // An etcd plugin that does not run yet gets another prefix.
};

}  // namespace clusterkit::sim
