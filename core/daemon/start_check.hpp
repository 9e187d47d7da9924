// Whatever would stop a start: the machine's part of it (data folder, log file, addresses), then the start itself,
// rehearsed on a copy of the data. [ctl]
#pragma once

#include <string>
#include <vector>

#include "config/settings.hpp"
#include "host/loader/plugin_catalog.hpp"
#include "host/loader/plugin_library.hpp"

namespace clusterkit {

// Throws NodeFailure for the first thing that would stop it, with one line that names the key. Leaves no trace.
// Returns a line for each thing that it could not judge, as an address that another program has now: that may be free
// when the node starts. Beside a running node of this data folder it looks at the folder and the log's file only.
// `settings` have the transport's defaults.
std::vector<std::string> checkStart(const Settings& settings, const PluginCatalog& catalog,
                                    PluginLibraries& libraries);

}  // namespace clusterkit
