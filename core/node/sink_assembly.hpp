// The hook sinks of the configuration, made of their plugins.
#pragma once

#include <atomic>
#include <memory>

#include "config/chosen_plugins.hpp"
#include "events/sink_port.hpp"
#include "host/instance/host_services.hpp"
#include "host/loader/plugin_library.hpp"
#include "isolation/sink_use.hpp"

namespace clusterkit {

// Loads the plugin of a sink, unless it is to run in a process of its own, and checks its options. Throws ConfigError,
// PluginRefused.
ChosenPlugin chooseSinkPlugin(const SinkSettings& sink, const Settings& settings,
                              const PluginCatalog& catalog, PluginLibraries& libraries);

// Creates the instance. `onFatal` runs on the loop, at most once. Throws PluginError, ConfigError.
std::unique_ptr<SinkPort> makeSinkPort(const SinkSettings& sink, const ChosenPlugin& plugin, SinkUse use,
                                       HostParts parts, const std::atomic<bool>& nodeStops,
                                       HostServices::FatalHandler onFatal);

}  // namespace clusterkit
