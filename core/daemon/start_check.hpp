// Implements --check-config. It checks the data directory, the log file and the addresses, and then makes a
// trial start on a copy of the data.
#pragma once

#include <string>
#include <vector>

#include "config/settings.hpp"
#include "host/loader/plugin_catalog.hpp"
#include "host/loader/plugin_library.hpp"

namespace clusterkit {

// Throws the first error that would stop a real start, with one line that names the key. It blocks, and
// leaves no trace: plugins see only copies of the data directory and of the paths in their options. If a node
// is running in the directory, the store is not opened.
//
// Returns notes: one for a store that would be changed or is lost, and one for each thing that could not be
// judged. An example is an address that is in use now, but may be free when the node starts.
std::vector<std::string> checkStart(Settings settings, const PluginCatalog& catalog,
                                    PluginLibraries& libraries);

}  // namespace clusterkit
