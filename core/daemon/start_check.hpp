// Whatever would stop a start: the machine's part of it (data folder, log file, addresses), then the start itself,
// rehearsed on a copy of the data. [ctl]
#pragma once

#include <string>
#include <vector>

#include "config/settings.hpp"
#include "host/loader/plugin_catalog.hpp"
#include "host/loader/plugin_library.hpp"

namespace clusterkit {

// Throws what the start would for the first thing that would stop it, with one line that names the key. Leaves no trace:
// plugins see only a copy of the data folder and of the paths in their options.
// Returns a line for a changed or lost store, and for each thing that it could not judge, as an address that another program
// has now: that may be free when the node starts. Beside a running node of this data folder it does not open the store.
std::vector<std::string> checkStart(Settings settings, const PluginCatalog& catalog,
                                    PluginLibraries& libraries);

}  // namespace clusterkit
