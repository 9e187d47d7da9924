#include "node/sink_assembly.hpp"

#include <algorithm>
#include <fstream>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/sha256.hpp"
#include "config/settings_schema.hpp"
#include "events/plugin_sink.hpp"
#include "events/retried_sink.hpp"
#include "isolation/isolated_plugin.hpp"
#include "isolation/process_sink.hpp"
#include "node/hook_access.hpp"

namespace clusterkit {
namespace {

bool hasOption(const ChosenPlugin& plugin, std::string_view key) {
  return std::ranges::any_of(plugin.options.rows(), [key](const ck_option& row) { return key == row.name; });
}

void checkSink(const SinkSettings& sink, const ChosenPlugin& plugin) {
  const ck_component& component = plugin.component;
  const bool takesSeveral = !isSimpleSink(component) || (component.flags & CK_COMPONENT_CONCURRENT) != 0;
  if (sink.rules.delivery.concurrency > 1 && !takesSeveral)
    throw ConfigError(sink.section.origin + ": [sink." + sink.rules.name +
                      "] concurrency = " + std::to_string(sink.rules.delivery.concurrency) + ": the plugin " +
                      component.id + " takes one event at a time; allowed: 1");
  if (plugin.isolated) return;
  for (const std::string key : {"isolation_memory", "isolation_files"}) {
    const auto given = sink.section.values.find(key);
    if (given != sink.section.values.end() && !hasOption(plugin, key))
      throw configFault(sink.section, key, given->second,
                        "limits the sink's own process; allowed: only with isolation = process");
  }
}

// Any value of a plugin, and these keys of a check, may be a secret that has come from the environment.
std::vector<std::string> possibleSecrets(const Settings& settings) {
  std::vector<std::string> values;
  for (const ConfigSection& section : settings.sections) {
    const bool ofPlugin = findSection(section.kind)->owner != SectionOwner::Core;
    for (const auto& [key, value] : section.values)
      if (ofPlugin || key == "headers" || key == "body" || key == "check_args") values.push_back(value.text);
  }
  return values;
}

std::map<std::string, std::string> providedValues(const ChosenPlugin& plugin) {
  const ck_config config = plugin.options.config();
  std::map<std::string, std::string> values;
  for (const char* name : {CK_SINK_NODE_ID, CK_SINK_NODE_ADDRESS, CK_SINK_NODE_LOCAL_ADDRESS,
                           CK_SINK_NODE_AUTHORITIES, CK_SINK_SCOPE})
    if (const char* text = config.str(config.cx, name)) values.emplace(name, text);
  return values;
}

// The plugin itself reports a file that cannot be read.
std::map<std::string, std::string> hashWatchedFiles(const CheckedOptions& options) {
  std::map<std::string, std::string> hashes;
  for (const ck_option& row : options.rows()) {
    if (row.type != CK_TYPE_PATH || (row.flags & CK_OPTION_WATCHED_FILE) == 0) continue;
    std::error_code unreadable;
    std::ifstream file;
    if (std::filesystem::is_regular_file(options.text(row.name), unreadable))
      file.open(options.text(row.name));
    std::string& hash = hashes[row.name];
    for (char piece[16384]; file.read(piece, sizeof piece).gcount() > 0;)
      hash = sha256(hash.append(piece, static_cast<std::size_t>(file.gcount())));
  }
  return hashes;
}

ChosenPlugin chooseIsolated(const SinkSettings& sink, const Settings& settings, const PluginCatalog& catalog,
                            const PluginLibraries& libraries) {
  const ResolvedPlugin found = catalog.resolve("sink", sink.plugin);
  auto isolated = std::make_shared<const IsolatedPlugin>(
      found, sink.section,
      OptionRules{settings.folders.base, settings.node.dataDir.string(), keysOf(*findSection("sink"))},
      SinkLaunch{.program = findSinkProgram(catalog, "isolation = process"),
                 .environment = sinkEnvironment(possibleSecrets(settings)),
                 .plugin = libraries.openUnmapped(*found.file),
                 .sink = sink.rules.name,
                 .limits = {sink.isolationMemory, sink.isolationFiles}});
  return {isolated->standIn(),      isolated->checkOptions(), found.file->path.string(),
          found.component->version, found.file->sha256,       isolated};
}

ChosenPlugin chooseInline(const SinkSettings& sink, const Settings& settings, const PluginCatalog& catalog,
                          PluginLibraries& libraries) {
  const ck_component& component = libraries.component(catalog, "sink", sink.plugin);
  const PluginFile& file = *catalog.resolve("sink", sink.plugin).file;
  return {component, pluginOptions(settings, sink.section, component), file.path.string(), component.version,
          file.sha256};
}

}  // namespace

ChosenPlugin chooseSinkPlugin(const SinkSettings& sink, const Settings& settings,
                              const PluginCatalog& catalog, PluginLibraries& libraries) {
  ChosenPlugin chosen = sink.isolation == SinkIsolation::Process
                            ? chooseIsolated(sink, settings, catalog, libraries)
                            : chooseInline(sink, settings, catalog, libraries);
  checkSink(sink, chosen);
  rulesOf(sink, chosen);  // This validates `subjects`.
  provideValues(chosen, sink, settings);
  chosen.watchedFiles = hashWatchedFiles(chosen.options);
  return chosen;
}

void provideValues(ChosenPlugin& plugin, const SinkSettings& sink, const Settings& settings) {
  const HookAccess access = hookAccessOf(settings.http);
  plugin.options.provide(CK_SINK_NODE_ID, settings.node.id);
  plugin.options.provide(CK_SINK_NODE_ADDRESS, access.address);
  plugin.options.provide(CK_SINK_NODE_LOCAL_ADDRESS, access.localAddress);
  plugin.options.provide(CK_SINK_NODE_AUTHORITIES, access.authorities);
  plugin.options.provide(CK_SINK_SCOPE, std::string(toString(sink.rules.scope)));
}

bool hasStaleAccess(const ChosenPlugin& running, const ChosenPlugin& fresh, const HttpSettings& http) {
  // These bundled plugins never call their node.
  const std::string_view id = fresh.component.id;
  if (id == "file" || id == "webhook") return false;
  const auto before = providedValues(running);
  // A plain address works as long as the node serves it, and the hook may not be ready for TLS yet.
  if (http.alsoPlain && !http.tls.certificate.empty() &&
      !before.at(CK_SINK_NODE_ADDRESS).starts_with("https://"))
    return false;
  return before != providedValues(fresh);
}

bool hasSameAddress(const ChosenPlugin& running, const ChosenPlugin& fresh) {
  return providedValues(running).at(CK_SINK_NODE_ADDRESS) == providedValues(fresh).at(CK_SINK_NODE_ADDRESS);
}

void keepProvidedValues(const ChosenPlugin& running, ChosenPlugin& fresh) {
  for (const auto& [name, text] : providedValues(running)) fresh.options.provide(name, text);
}

SinkRules rulesOf(const SinkSettings& sink, const ChosenPlugin& plugin) {
  if (pluginOwnsSubjects(plugin.options.rows())) return sink.rules;
  try {
    return rulesWithSubjects(sink);
  } catch (const ConfigError&) {
    // A plugin that could not list its options may have this one, and must not keep the node from starting.
    if (plugin.isolated && !plugin.isolated->knowsOptions()) return sink.rules;
    throw;
  }
}

std::unique_ptr<SinkPort> makeSinkPort(const SinkSettings& sink, const ChosenPlugin& plugin, SinkUse use,
                                       HostParts parts, const std::atomic<bool>& nodeStops,
                                       HostServices::FatalHandler onFatal) {
  if (plugin.isolated)
    return std::make_unique<ProcessSink>(plugin.isolated, providedValues(plugin), sink.rules, use, parts,
                                         nodeStops);
  const std::uint32_t concurrency = sink.rules.delivery.concurrency;
  if (use == SinkUse::Check)
    return makePluginSink(plugin.component, plugin.options.config(), parts, std::move(onFatal), concurrency);
  // A reload replaces `plugin`, so later attempts need a copy.
  auto make = [plugin, parts, concurrency,
               fatal = std::make_shared<HostServices::FatalHandler>(std::move(onFatal))] {
    return makePluginSink(
        plugin.component, plugin.options.config(), parts, [fatal](const Failure& why) { (*fatal)(why); },
        concurrency);
  };
  return std::make_unique<RetriedSink>(parts.loop, parts.log, sink.rules, std::move(make));
}

}  // namespace clusterkit
