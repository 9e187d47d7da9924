// From a configuration to a node that may start: settings, the plugins they name, and those plugins' own
// checked options.
#pragma once

#include <memory>

#include "config/plugin_lookup.hpp"
#include "config/settings.hpp"
#include "host/loader/plugin_catalog.hpp"
#include "host/loader/plugin_library.hpp"
#include "node/running_node.hpp"
#include "node/store_choice.hpp"

namespace clusterkit {

enum class DataFolder { Prepare, LeaveAlone };
// Loads and configures what the settings choose. Prepare makes the data folder (0700), or changes its store to the chosen
// one. Throws ConfigError, PluginRefused, PluginError, and NodeFailure for a data folder that cannot be used.
ChosenPlugins choosePlugins(Settings& settings, const PluginCatalog& catalog, PluginLibraries& libraries,
                            DataFolder folder, const ChangeWatch& watch = {});

// Of settings that were read anew, the sink of this name. Throws ConfigError, PluginRefused.
ChosenSink chooseSink(const Settings& settings, const std::string& name, const PluginCatalog& catalog,
                      PluginLibraries& libraries);

}  // namespace clusterkit
