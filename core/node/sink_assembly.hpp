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

// Sets the values that the host provides to the plugin (see sink.h). chooseSinkPlugin() does so too, but a
// running node may not use all the settings of its file. It reads files, so do not call it on the node loop.
void provideValues(ChosenPlugin& plugin, const SinkSettings& sink, const Settings& settings);
// Returns true if an instance that was created from `running` must be created again to reach its node, which
// is going to have the settings `http`.
bool hasStaleAccess(const ChosenPlugin& running, const ChosenPlugin& fresh, const HttpSettings& http);
// Returns true if both have the same advertised address, including its scheme.
bool hasSameAddress(const ChosenPlugin& running, const ChosenPlugin& fresh);
// Records in `fresh` that the instance keeps the values that `running` has provided to it.
void keepProvidedValues(const ChosenPlugin& running, ChosenPlugin& fresh);

// Returns the sink's rules together with its `subjects`, unless that key is an option of the plugin. It does
// not fail for a plugin that chooseSinkPlugin() has returned for this sink.
SinkRules rulesOf(const SinkSettings& sink, const ChosenPlugin& plugin);

// Creates the instance. `onFatal` runs on the loop, at most once. Throws PluginError, ConfigError.
std::unique_ptr<SinkPort> makeSinkPort(const SinkSettings& sink, const ChosenPlugin& plugin, SinkUse use,
                                       HostParts parts, const std::atomic<bool>& nodeStops,
                                       HostServices::FatalHandler onFatal);

}  // namespace clusterkit
