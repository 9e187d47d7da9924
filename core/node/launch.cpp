#include "node/launch.hpp"

#include <filesystem>
#include <system_error>
#include <utility>

#include "base/exit_code.hpp"
#include "base/node_failure.hpp"
#include "datadir/folder_lock.hpp"
#include "host/loader/plugin_kinds.hpp"
#include "node/sink_assembly.hpp"

namespace fs = std::filesystem;

namespace clusterkit {
namespace {

ChosenPlugin choose(const Settings& settings, const ConfigSection& section, const PluginCatalog& catalog,
                    PluginLibraries& libraries, std::string_view role, const std::string& id) {
  const ck_component& component = libraries.component(catalog, role, id);
  return {component, pluginOptions(settings, section, component),
          catalog.resolve(role, id).file->path.string(), component.version};
}

// What the traces say is recorded before a plugin is loaded, because the copies of plugins are among the traces.
FolderRecord recordOfStart(const Settings& settings, const PluginCatalog& catalog) {
  const KnownFolder known = checkFolderPlugins(settings, catalog);
  if (known.recorded || known.record.store.empty() || known.inDoubt) return known.record;
  try {
    const FolderLock lock = FolderLock::ofNode(settings.node.dataDir);
    if (!readRecord(settings.node.dataDir)) writeRecord(settings.node.dataDir, known.record);
  } catch (const std::system_error& error) {
    // With the same store, the start tries again, and logs why it cannot.
    if (changesStore(settings, known.record))
      throw NodeFailure(kExitStore, std::string(error.what()) + "; the store was not changed");
  }
  return known.record;
}

}  // namespace

PluginCatalog findPlugins(const std::vector<fs::path>& first, const PluginSettings& settings) {
  PluginSearch search;
  search.places = first;
  search.places.insert(search.places.end(), settings.path.begin(), settings.path.end());
  search.builtinFolder = builtinPluginFolder();
  search.trust = PluginTrust::ofThisProcess(settings.allow);
  return PluginCatalog::scan(search);
}

ChosenPlugins choosePlugins(Settings& settings, const PluginCatalog& catalog, PluginLibraries& libraries,
                            DataFolder folder, const ChangeWatch& watch) {
  const PluginSettings& wanted = settings.plugins;
  auto prepared =
      folder == DataFolder::Prepare ? std::make_unique<PreparedFolder>(settings.node.dataDir) : nullptr;
  const FolderRecord record = prepared ? recordOfStart(settings, catalog) : FolderRecord();
  addTransportDefaults(settings, libraries.component(catalog, "transport", wanted.transport));
  ChosenPlugins chosen{
      choose(settings, settings.store, catalog, libraries, "store", wanted.store),
      choose(settings, settings.transport, catalog, libraries, "transport", wanted.transport),
      choose(settings, settings.consensus, catalog, libraries, "consensus", wanted.consensus),
      {},
      std::move(prepared)};
  for (const SinkSettings& sink : settings.sinks)
    chosen.sinks.push_back(chooseSinkPlugin(sink, settings, catalog, libraries));
  if (chosen.folder) settleStore(settings, record, chosen.store, catalog, libraries, watch);
  return chosen;
}

ChosenSink chooseSink(const Settings& settings, const std::string& name, const PluginCatalog& catalog,
                      PluginLibraries& libraries) {
  for (const SinkSettings& sink : settings.sinks)
    if (sink.rules.name == name) return {sink, chooseSinkPlugin(sink, settings, catalog, libraries)};
  throw ConfigError("the configuration has no section [sink." + name + "] any more");
}

}  // namespace clusterkit
