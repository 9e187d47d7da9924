#include "config/sections/plugins_section.hpp"

#include "base/text.hpp"
#include "config/sections/keys.hpp"

namespace clusterkit {
namespace {

constexpr SectionKey<PluginSettings> kPluginsKeys[] = {
    reloadable(
        option("path", CK_TYPE_LIST, "", "Additional plugin directories, searched before the built-in one")),
    into<&PluginSettings::consensus>(
        withoutBlanks(option("consensus", CK_TYPE_STRING, "raft", "Id of the consensus plugin"))),
    into<&PluginSettings::transport>(
        withoutBlanks(option("transport", CK_TYPE_STRING, "zmq", "Id of the transport plugin"))),
    into<&PluginSettings::store>(
        withoutBlanks(option("store", CK_TYPE_STRING, "sqlite", "Id of the storage plugin"))),
    into<&PluginSettings::allow>(withoutBlanks(
        option("allow", CK_TYPE_LIST, "",
               "Allow list of plugin files, each as sha256:<64 hex digits>; empty: any file may be loaded"))),
};

}  // namespace

SectionSchema pluginsSection() {
  return {"plugins", false, SectionOwner::Core, "Plugin directories, and the plugins that the node uses.",
          rowsOf(kPluginsKeys)};
}

PluginSettings readPlugins(const CheckedOptions& options, const SettingsFolders& directories) {
  auto plugins = readKeys(kPluginsKeys, options);
  for (const auto& directory : options.list("path")) {
    if (directory.empty())
      throw options.fault("path", "has an empty item; allowed: directories, comma-separated");
    plugins.path.push_back((directories.base / directory).lexically_normal());
  }
  for (const char* key : {"consensus", "transport", "store"})
    if (!isInstanceName(options.text(key)))
      throw options.fault(key, "is not a plugin id; allowed: [a-z0-9-]{1,32}");
  for (const auto& hash : plugins.allow) {
    const bool good = hash.size() == 71 && hash.compare(0, 7, "sha256:") == 0 &&
                      hash.find_first_not_of("0123456789abcdef", 7) == std::string::npos;
    if (!good)
      throw options.fault(
          "allow", inQuotes(hash) + " is not a hash; allowed: sha256: and 64 hex digits in lower case");
  }
  return plugins;
}

}  // namespace clusterkit
