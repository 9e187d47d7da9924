// Finds the consensus and transport plugins that a node needs until the cluster has changed to the configured
// ones. The functions block, and are called before the node runs.
#pragma once

#include <string>

#include "config/chosen_plugins.hpp"
#include "config/settings.hpp"
#include "host/loader/plugin_catalog.hpp"
#include "host/loader/plugin_library.hpp"

namespace clusterkit {

// Returns true if the transport must change even at the cost of a pause. It must if the configuration has
// no section such as [transport.tls]. The function does not block.
bool mayPauseForTransport(const Settings& settings);

// Sets the former plugins and the options to record in `chosen`, and moves the configured transport to a
// second port if the former one has its port. A former plugin has the recorded options, overwritten by its
// own section. Throws ConfigError or PluginRefused if the former consensus is unusable. If the former
// transport is unusable, the node changes at once; the result then says why, and is empty otherwise.
std::string chooseFormerPlugins(Settings& settings, const FolderRecord& record, ChosenPlugins& chosen,
                                const PluginCatalog& catalog, PluginLibraries& libraries);

}  // namespace clusterkit
