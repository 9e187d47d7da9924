// `clusterkit new sink NAME` and `new store NAME`: generate a plugin project that builds, passes its tests
// and runs unchanged.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "cli/local/plugin_template.hpp"

namespace clusterkit::cli {

// Creates the directory `name` in `parent` with the template's files, and returns their names. Throws
// UsageError if the name is not allowed or the directory exists, and std::runtime_error if a file cannot be
// written.
std::vector<std::string> writePluginProject(const PluginTemplate& project, const std::string& name,
                                            const std::filesystem::path& parent);

}  // namespace clusterkit::cli
