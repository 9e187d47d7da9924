#include "node/reload/consensus_reload.hpp"

#include <clusterkit/reload.h>

#include <algorithm>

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

}  // namespace

void prepareConsensusReload(const ChosenPlugins& running, Configuration& fresh, Reload::Prepared& prepared) {
  CheckedOptions& options = prepared.consensus.emplace(std::move(fresh.plugins.consensus.options));
  options.copyValues(running.consensus.options, false);
  prepared.consensusRecord = recordOptions(fresh.settings.consensus, options, fresh.settings.folders.base);
  for (const ck_option& row : options.rows()) {
    if ((row.flags & CK_OPTION_RELOADABLE) != 0) continue;
    prepared.consensusRecord.values.erase(row.name);
    const auto kept = running.consensusRecord.values.find(row.name);
    if (kept != running.consensusRecord.values.end()) prepared.consensusRecord.values.insert(*kept);
  }
}

std::string checkConsensusReload(ConsensusPort& port, const ChosenPlugin& chosen,
                                 Reload::Prepared& prepared) {
  if (!prepared.consensus) return {};
  const PluginInstance& plugin = configuredInstance(port, chosen);
  const auto isReloadable = [&chosen](const facade::ReloadView::Key& changed) {
    return std::ranges::any_of(chosen.options.rows(), [&changed](const ck_option& row) {
      return (row.flags & CK_OPTION_RELOADABLE) != 0 && changed.key == std::string("consensus.") + row.name;
    });
  };
  facade::ReloadView& view = prepared.view;
  if (std::ranges::none_of(view.restart, isReloadable) || plugin.tableIfOffered(CK_RELOAD, 0) == nullptr) {
    prepared.consensus.reset();
    return {};
  }
  std::ranges::copy_if(view.restart, std::back_inserter(view.taken), isReloadable);
  std::erase_if(view.restart, isReloadable);
  return passOptions(plugin, *prepared.consensus, false);
}

std::string applyConsensusReload(ConsensusPort& port, ChosenPlugin& chosen, const CheckedOptions& options) {
  std::string refusal = passOptions(configuredInstance(port, chosen), options, true);
  if (refusal.empty()) chosen.options.copyValues(options, true);
  return refusal;
}

}  // namespace clusterkit
