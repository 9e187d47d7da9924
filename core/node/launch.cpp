#include "node/launch.hpp"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <utility>

#include "base/exit_code.hpp"
#include "base/node_failure.hpp"
#include "base/text.hpp"
#include "config/plugin_choice.hpp"
#include "config/plugin_variables.hpp"
#include "datadir/folder_lock.hpp"
#include "datadir/rejoin_mark.hpp"
#include "host/loader/plugin_kinds.hpp"
#include "node/older_cluster.hpp"
#include "node/settings_view.hpp"
#include "node/sink_assembly.hpp"
#include "node/swap/former_plugins.hpp"
#include "node/swap/peer_survey.hpp"
#include "runtime/line_log.hpp"
#include "runtime/log.hpp"

namespace clusterkit {
namespace {

// A misspelled section would otherwise be ignored.
void checkPluginSections(const Settings& settings, const PluginCatalog& catalog) {
  for (const ConfigSection& section : settings.sections) {
    if (section.instance.empty() ||
        (section.kind != "consensus" && section.kind != "transport" && section.kind != "store"))
      continue;
    const std::vector<std::string> ids = catalog.ids(section.kind);
    if (std::ranges::find(ids, section.instance) == ids.end())
      throw ConfigError(section.origin + ": " + sectionTitle(section) +
                        ": no such plugin is installed; allowed: " + joined(ids));
  }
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

// After a stop in the middle of a rolling change, the other nodes may yet return with the former transport.
void addFormerPlugins(Settings& settings, FolderRecord record, ChosenPlugins& chosen,
                      const PluginCatalog& catalog, PluginLibraries& libraries, const ChangeWatch& watch) {
  const std::string former = record.transport;
  const bool changes = record.member && !former.empty() && former != settings.plugins.transport;
  const bool unused = changes && !record.changesTransport && !watch.trialStart &&
                      !peersMayRunRecordedTransport(settings, clientAccessOf(settings.http), record);
  if (unused) record.transport.clear();
  std::string whyAtOnce = chooseFormerPlugins(settings, record, chosen, catalog, libraries);
  if (unused) whyAtOnce = "no other node runs it";
  if (!whyAtOnce.empty() && watch.log != nullptr)
    watch.log->warn("former_transport_not_started", {{"transport", former}, {"reason", whyAtOnce}});
}

}  // namespace

ChosenPlugins choosePlugins(Settings& settings, const PluginCatalog& catalog, PluginLibraries& libraries,
                            DataFolder folder, const ChangeWatch& watch) {
  const PluginSettings& wanted = settings.plugins;
  auto prepared =
      folder == DataFolder::Prepare ? std::make_unique<PreparedFolder>(settings.node.dataDir) : nullptr;
  if (prepared && !watch.trialStart)
    if (const auto aside = moveRemovedMemberAside(settings.node.dataDir); aside && watch.log != nullptr)
      watch.log->warn("data_moved_aside",
                      {{"to", aside->string()},
                       {"then", "the node joins as a new member, and its sinks begin with a gap"}});
  const FolderRecord record = prepared ? recordOfStart(settings, catalog) : FolderRecord();
  assignPluginVariables(settings, [&](const std::string& role, const std::string& id) -> const ck_component& {
    return libraries.component(catalog, role, id);
  });
  addTransportDefaults(settings, libraries.component(catalog, "transport", wanted.transport));
  ChosenPlugins chosen{choosePlugin(settings, settings.store, catalog, libraries, wanted.store),
                       choosePlugin(settings, settings.transport, catalog, libraries, wanted.transport),
                       choosePlugin(settings, settings.consensus, catalog, libraries, wanted.consensus),
                       {},
                       std::move(prepared)};
  for (const SinkSettings& sink : settings.sinks)
    chosen.sinks.push_back(chooseSinkPlugin(sink, settings, catalog, libraries));
  checkPluginSections(settings, catalog);
  if (!chosen.folder) return chosen;
  NoLog nobody;
  if (!watch.trialStart)
    refuseOlderCluster(settings, record, chosen.store, watch.log != nullptr ? *watch.log : nobody);
  addFormerPlugins(settings, record, chosen, catalog, libraries, watch);
  settleStore(settings, record, chosen.store, catalog, libraries, watch);
  return chosen;
}

ChosenSink chooseSink(const Settings& settings, const std::string& name, const PluginCatalog& catalog,
                      PluginLibraries& libraries) {
  for (const SinkSettings& sink : settings.sinks)
    if (sink.rules.name == name) return {sink, chooseSinkPlugin(sink, settings, catalog, libraries)};
  throw ConfigError("the configuration has no section [sink." + name + "] any more");
}

}  // namespace clusterkit
