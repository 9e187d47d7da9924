#include "node/reload/consensus_reload.hpp"

#include <clusterkit/reload.h>

#include <algorithm>

#include "config/former_section.hpp"
#include "datadir/recorded_options.hpp"
#include "host/instance/current_plugin.hpp"
#include "host/ports/consensus_plugin.hpp"

namespace clusterkit {
namespace {

// Until a change of the consensus is complete, the configured plugin is the standby.
PluginInstance& configuredInstance(ConsensusPort& port, const ChosenPlugin& chosen) {
  ConsensusPlugin* standby = port.standby();
  return standby != nullptr && standby->id() == chosen.component.id ? standby->instance() : port.instance();
}

std::string passOptions(const PluginInstance& plugin, const CheckedOptions& options, bool applies) try {
  const auto* table = static_cast<const ck_reload_1*>(plugin.table(CK_RELOAD, sizeof(ck_reload_1)));
  const ck_config config = options.config();
  ck_error error = makeError(CK_OK, "");
  const OnPluginStack onStack(plugin.host().label(), "reload");
  const ck_status status = (applies ? table->apply : table->check)(plugin.self(), &config, &error);
  if (status != CK_OK) throw PluginError(plugin.name(), "reload", toStatus(status), textOf(error));
  return {};
} catch (const PluginError& error) {
  return error.what();
}

// A plugin that the configuration does not select takes its options only from its own section.
Reload::ConsensusOptions freshOptionsOf(const ChosenPlugin& plugin, const RecordedOptions& recorded,
                                        const Settings& fresh) try {
  const std::string id = plugin.component.id;
  const bool selected = id == fresh.plugins.consensus;
  const auto isOwn = [&id](const ConfigSection& each) {
    return each.kind == "consensus" && each.instance == id;
  };
  if (!selected && std::ranges::none_of(fresh.sections, isOwn)) return {};
  const ConfigSection section = selected ? fresh.consensus : formerSection(fresh, "consensus", id, recorded);
  CheckedOptions options = pluginOptions(fresh, section, plugin.component);
  options.copyValues(plugin.options, false);
  auto changed = changedOptions(selected ? "consensus" : "consensus." + id, plugin.options, options);
  if (changed.empty()) return {};
  RecordedOptions record = recordOptions(section, options, fresh.folders.base);
  for (const ck_option& row : options.rows()) {
    if ((row.flags & CK_OPTION_RELOADABLE) != 0) continue;
    record.values.erase(row.name);
    if (const auto kept = recorded.values.find(row.name); kept != recorded.values.end())
      record.values.insert(*kept);
  }
  return {std::move(options), std::move(record), std::move(changed), {}};
} catch (const ConfigError& error) {
  return {{}, {}, {}, error.what()};
}

std::string checkFreshOptions(const PluginInstance& plugin, Reload::ConsensusOptions& fresh,
                              facade::ReloadView& view) {
  if (fresh.options && plugin.tableIfOffered(CK_RELOAD, 0) == nullptr) fresh.options.reset();
  if (!fresh.options) return fresh.refusal;
  for (const facade::ReloadView::Key& changed : fresh.changed) {
    std::erase_if(view.restart, [&changed](const auto& listed) { return listed.key == changed.key; });
    view.taken.push_back(changed);
  }
  return passOptions(plugin, *fresh.options, false);
}

bool formerConsensusRuns(ConsensusPort& port, const ChosenPlugins& running) {
  return running.formerConsensus && port.instance().name().id == running.formerConsensus->component.id &&
         port.status().ok();
}

}  // namespace

void prepareConsensusReload(const ChosenPlugins& running, const Settings& fresh, Reload::Prepared& prepared) {
  prepared.consensus = freshOptionsOf(running.consensus, running.consensusRecord, fresh);
  if (running.formerConsensus)
    prepared.formerConsensus = freshOptionsOf(*running.formerConsensus, running.formerConsensusRecord, fresh);
}

std::string checkConsensusReload(ConsensusPort& port, const ChosenPlugins& running,
                                 Reload::Prepared& prepared) {
  std::string refusal =
      checkFreshOptions(configuredInstance(port, running.consensus), prepared.consensus, prepared.view);
  if (!refusal.empty() || !formerConsensusRuns(port, running)) return refusal;
  return checkFreshOptions(port.instance(), prepared.formerConsensus, prepared.view);
}

void applyConsensusReload(ConsensusPort& port, ChosenPlugins& running, Reload::Prepared& prepared,
                          std::vector<std::string>& problems) {
  const auto applyTo = [&](ChosenPlugin& plugin, RecordedOptions& recorded, Reload::ConsensusOptions& fresh) {
    if (!fresh.options) return;
    std::string refusal = passOptions(configuredInstance(port, plugin), *fresh.options, true);
    if (!refusal.empty()) return problems.push_back(std::move(refusal));
    plugin.options.copyValues(*fresh.options, true);
    recorded = std::move(fresh.record);
  };
  applyTo(running.consensus, running.consensusRecord, prepared.consensus);
  if (formerConsensusRuns(port, running))
    applyTo(*running.formerConsensus, running.formerConsensusRecord, prepared.formerConsensus);
}

}  // namespace clusterkit
