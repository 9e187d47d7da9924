// What the process of a sink is started with.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "os/owned_descriptor.hpp"

namespace clusterkit {

class PluginCatalog;

struct SinkLimits {
  std::uint64_t memory = 0;  // bytes; 0: no limit
  std::uint64_t files = 0;   // 0: no limit
};

struct SinkLaunch {
  std::filesystem::path program;
  std::vector<std::string> environment;
  OwnedDescriptor plugin;  // the checked copy: every restart maps the same bytes
  std::string sink;
  SinkLimits limits;
};

// clusterkit-sink beside the built-in folder of plugins, or else beside a folder of the catalog. Throws PluginRefused when
// there is none, or when others could have changed it.
std::filesystem::path findSinkProgram(const PluginCatalog& catalog);

// This process's environment without the variables of ClusterKit and systemd, and without those whose value stands in
// one of `secrets`.
std::vector<std::string> sinkEnvironment(const std::vector<std::string>& secrets);

}  // namespace clusterkit
