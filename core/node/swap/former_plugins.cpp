#include "node/swap/former_plugins.hpp"

#include <algorithm>
#include <utility>

#include "config/former_section.hpp"
#include "config/plugin_choice.hpp"
#include "datadir/recorded_options.hpp"
#include "host/loader/plugin_refused.hpp"
#include "net/address.hpp"
#include "node/swap/engine_trial.hpp"
#include "node/swap/peer_survey.hpp"

namespace clusterkit {

namespace {

constexpr std::uint16_t kSecondPortDistance = 1000;

bool isDerived(const ConfigValue& value) { return value.source == ValueSource::Derived; }

std::optional<Address> addressAt(const ConfigSection& section, const std::string& key) {
  const auto found = section.values.find(key);
  return found != section.values.end() ? parseAddress(found->second.text) : std::nullopt;
}

// The transport keeps its port. The host is the configured one, because a pod gets another at each start.
ConfigSection formerTransportSection(const Settings& settings, const FolderRecord& record) {
  RecordedOptions recorded = record.transportOptions;
  for (const char* key : {"listen", "advertise"}) {
    const auto before = recorded.values.find(key);
    const auto now = settings.transport.values.find(key);
    if (before == recorded.values.end() || now == settings.transport.values.end()) continue;
    const auto was = parseAddress(before->second), is = parseAddress(now->second.text);
    if (was && is) before->second = toString(Address{is->host, was->port});
    if (!was && !is && before->first == "advertise") before->second = now->second.text;
  }
  return formerSection(settings, "transport", record.transport, recorded);
}

RecordedOptions transportRecordOf(const Settings& settings, const CheckedOptions& options) {
  RecordedOptions recorded = recordOptions(settings.transport, options, settings.folders.base);
  // The next start derives these again, from settings that may have changed.
  for (const auto& [key, value] : settings.transport.values)
    if (isDerived(value) && key != "listen") recorded.values.erase(key);
  return recorded;
}

Address secondAddressOf(const Address& first) {
  return {first.host, static_cast<std::uint16_t>(first.port + kSecondPortDistance)};
}

void avoidPortOf(const ConfigSection& former, const FolderRecord& record, Settings& settings,
                 ChosenPlugins& chosen) {
  const auto taken = addressAt(former, "listen"), wanted = addressAt(settings.transport, "listen");
  if (!taken || !wanted || taken->port == 0 || taken->port != wanted->port) return;
  const bool mayHaveSecondPort = !chosen.folder && record.changesTransport;  // The node may be running.
  if (wanted->port > 65535 - kSecondPortDistance ||
      (!mayHaveSecondPort && mayPauseForTransport(settings) && isPortTaken(secondAddressOf(*wanted))))
    throw ConfigError(
        "both would listen on port " + std::to_string(wanted->port) +
        ", and the port 1000 above is not available; for a rolling change, set another port in [transport." +
        settings.plugins.transport + "] listen");
  chosen.ownPortRecord = transportRecordOf(settings, chosen.transport.options);
  for (const char* key : {"listen", "advertise"})
    if (const auto address = addressAt(settings.transport, key))
      settings.transport.values[key].text = toString(secondAddressOf(*address));
  chosen.ownPortOptions = std::exchange(
      chosen.transport.options, pluginOptions(settings, settings.transport, chosen.transport.component));
}

std::string chooseFormerTransport(Settings& settings, const FolderRecord& record, ChosenPlugins& chosen,
                                  const PluginCatalog& catalog, PluginLibraries& libraries) try {
  Settings former = settings;
  former.plugins.transport = record.transport;
  former.transport = formerTransportSection(settings, record);
  addTransportDefaults(former, libraries.component(catalog, "transport", record.transport));
  ChosenPlugin plugin = choosePlugin(former, former.transport, catalog, libraries, record.transport);
  avoidPortOf(former.transport, record, settings, chosen);
  chosen.formerTransport.emplace(std::move(plugin));
  return {};
} catch (const ConfigError& error) {
  return error.what();
} catch (const PluginRefused& error) {
  return error.what();
}

}  // namespace

bool mayPauseForTransport(const Settings& settings) {
  return std::ranges::none_of(settings.sections, [](const ConfigSection& section) {
    return section.kind == "transport" && !section.instance.empty();
  });
}

std::string chooseFormerPlugins(Settings& settings, const FolderRecord& record, ChosenPlugins& chosen,
                                const PluginCatalog& catalog, PluginLibraries& libraries) {
  if (record.member && !record.consensus.empty() && record.consensus != settings.plugins.consensus) {
    chosen.formerConsensus.emplace(choosePlugin(
        settings, formerSection(settings, "consensus", record.consensus, record.consensusOptions), catalog,
        libraries, record.consensus));
    chosen.trialProgram = findTrialProgram(settings.plugins.consensus, catalog, libraries);
  }
  std::string whyAtOnce;
  if (record.member && !record.transport.empty() && record.transport != settings.plugins.transport)
    whyAtOnce = chooseFormerTransport(settings, record, chosen, catalog, libraries);

  chosen.consensusRecord = recordOptions(settings.consensus, chosen.consensus.options, settings.folders.base);
  chosen.formerConsensusRecord = record.consensusOptions;
  chosen.transportRecord = transportRecordOf(settings, chosen.transport.options);
  return whyAtOnce;
}

}  // namespace clusterkit
