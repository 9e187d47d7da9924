// The projects of examples/ that `clusterkit new sink` and `new store` write. They are compiled into the CLI.
#pragma once

#include <string_view>
#include <vector>

namespace clusterkit::cli {

struct TemplateFile {
  std::string_view name, text;
};

struct PluginTemplate {
  // The example's name, which begins with its kind and a dash. The new plugin's name replaces it in file
  // names and contents.
  std::string_view placeholder;
  std::vector<TemplateFile> files;
};

// Throws std::out_of_range for an example that is not built in.
const PluginTemplate& pluginTemplate(std::string_view example);

}  // namespace clusterkit::cli
