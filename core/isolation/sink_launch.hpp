// The program, environment and limits with which the process of a sink is started.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "os/owned_descriptor.hpp"

namespace clusterkit {

class PluginCatalog;

struct SinkLimits {
  std::uint64_t memory = 0;  // This limits resident and swapped memory, in bytes. 0 means no limit.
  std::uint64_t files = 0;   // This limits open descriptors. 0 means no limit.
};

struct SinkLaunch {
  std::filesystem::path program;
  std::vector<std::string> environment;
  OwnedDescriptor plugin;  // This is the verified copy of the plugin, so every restart maps the same bytes.
  std::string sink;
  SinkLimits limits;
};

// Looks for clusterkit-sink next to the built-in plugin directory, and then next to the directories of the
// catalog. Throws PluginRefused if it is not found, or if another user could have changed it. The error
// begins with `purpose`.
std::filesystem::path findSinkProgram(const PluginCatalog& catalog, const std::string& purpose);

// Returns this process's environment without the variables of ClusterKit and systemd. Also omits a variable
// whose value occurs in one of `secrets`, unless the value has fewer than six bytes or is an existing
// absolute path.
std::vector<std::string> sinkEnvironment(const std::vector<std::string>& secrets);

}  // namespace clusterkit
