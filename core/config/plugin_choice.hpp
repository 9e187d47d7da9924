// Loads one configured plugin, and reports options that it rejects as errors of the configuration.
#pragma once

#include <string>

#include "config/chosen_plugins.hpp"
#include "host/instance/plugin_instance.hpp"
#include "host/loader/plugin_catalog.hpp"
#include "host/loader/plugin_library.hpp"

namespace clusterkit {

// Loads a plugin and checks its options. It blocks, and throws ConfigError or PluginRefused.
ChosenPlugin choosePlugin(const Settings& settings, const ConfigSection& section,
                          const PluginCatalog& catalog, PluginLibraries& libraries, const std::string& id);

// Turns an error from creating a plugin instance into ConfigError if its status is Invalid, and otherwise
// rethrows it. An instance reads its options only while it is created, so Invalid means that the
// configuration is wrong. Call it only inside the handler that has caught `error`.
[[noreturn]] void refuseOptions(const std::string& section, const std::string& origin,
                                const PluginError& error);

}  // namespace clusterkit
