// clusterkitd: reads its command line and configuration, runs one node until a signal or a failure ends it.
#include <malloc.h>
#include <unistd.h>

#include <atomic>
#include <cstdlib>
#include <iostream>
#include <memory>
#include <optional>

#include "base/exit_code.hpp"
#include "base/text.hpp"
#include "base/version.hpp"
#include "config/config_warnings.hpp"
#include "config/effective_config.hpp"
#include "config/load_settings.hpp"
#include "daemon/allocator.hpp"
#include "daemon/command_line.hpp"
#include "daemon/first_process.hpp"
#include "daemon/reload_socket.hpp"
#include "daemon/signals.hpp"
#include "daemon/start_check.hpp"
#include "daemon/systemd_notify.hpp"
#include "daemon/systemd_status.hpp"
#include "datadir/rejoin_mark.hpp"
#include "host/instance/current_plugin.hpp"
#include "host/loader/plugin_help.hpp"
#include "host/loader/plugin_list.hpp"
#include "host/loader/plugin_refused.hpp"
#include "host/loader/plugin_spelling.hpp"
#include "node/frontends/port_reservation.hpp"
#include "node/launch.hpp"
#include "node/settings_view.hpp"
#include "os/open_files.hpp"
#include "os/standard_descriptors.hpp"
#include "runtime/journal_stream.hpp"

namespace clusterkit {
namespace {

constexpr std::uint64_t kFilesForChecks = 32 * 1024;  // as far as the hard limit has room for them

ConfigSources sourcesOf(const CommandLine& line) {
  ConfigSources sources{line.config, line.assignments, processEnvironment(), std::filesystem::current_path()};
  sources.pluginPath = line.pluginPath;
  return sources;
}

// Reads the configuration again for a node that has run with `running`. A template that fails leaves an empty
// file, and the settings that it had may be those for security.
Settings reloadSettings(const CommandLine& line, const Settings& running) {
  Settings fresh = loadSettings(sourcesOf(line)).settings;
  for (const std::string& file : fresh.emptyFiles)
    if (running.filesWithSections.contains(file))
      throw ConfigError(oneLine(file) +
                        ": has become empty; to drop its settings, delete it or leave a comment in it");
  return fresh;
}

constexpr const char* kNamesNoSection = "names no section of the configuration";

// Choosing the plugins completes the settings, so both results come from one copy of them.
struct Described {
  std::vector<EffectiveKey> keys;
  std::vector<ConfigWarning> warnings;
};

Described describe(Settings settings, const PluginCatalog& catalog, PluginLibraries& libraries) {
  const ChosenPlugins plugins = choosePlugins(settings, catalog, libraries, DataFolder::LeaveAlone);
  return {effectiveConfig(settings, &plugins), configWarnings(settings)};
}

void printWarnings(const LoadedSettings& loaded, const Described& described) {
  for (const std::string& variable : loaded.ignoredVariables)
    std::cerr << "clusterkitd: environment " << oneLine(variable) << ": is ignored, because it "
              << kNamesNoSection << "\n";
  for (const std::string& file : loaded.settings.emptyFiles)
    std::cerr << "clusterkitd: " << oneLine(file)
              << ": is empty; if that is intended, delete it or put a comment in it\n";
  for (const EffectiveKey& key : described.keys)
    if (!key.doubt.empty()) std::cerr << "clusterkitd: " << key.quoted << ": " << key.doubt << "\n";
  for (const ConfigWarning& warning : described.warnings)
    std::cerr << "clusterkitd: " << warning.setting << ": " << warning.reason << "\n";
}

int printConfig(const CommandLine& line) {
  const LoadedSettings loaded = loadSettings(sourcesOf(line));
  const PluginCatalog catalog = findPlugins(line.pluginPath, loaded.settings.plugins);
  PluginLibraries libraries({}, PluginTrust::ofThisProcess(loaded.settings.plugins.allow));
  const Described described = describe(loaded.settings, catalog, libraries);
  std::cout << (line.json ? effectiveConfigJson(described.keys) : effectiveConfigText(described.keys));
  printWarnings(loaded, described);
  return 0;
}

int checkConfig(const CommandLine& line) {
  LoadedSettings loaded = loadSettings(sourcesOf(line));
  const PluginCatalog catalog = findPlugins(line.pluginPath, loaded.settings.plugins);
  PluginLibraries libraries({}, PluginTrust::ofThisProcess(loaded.settings.plugins.allow));
  // The warnings come first, because they may explain why a plugin refuses its options.
  printWarnings(loaded, describe(loaded.settings, catalog, libraries));
  const std::vector<std::string> notes = checkStart(loaded.settings, catalog, libraries);
  std::cout << "configuration ok: node " << loaded.settings.node.id << ", consensus "
            << loaded.settings.plugins.consensus << ", transport " << loaded.settings.plugins.transport
            << ", store " << loaded.settings.plugins.store << "\n";
  for (const std::string& note : notes) std::cerr << "clusterkitd: " << note << "\n";
  return 0;
}

// The plugin folders of the configuration count too.
PluginCatalog catalogOf(const CommandLine& line) {
  return findPlugins(line.pluginPath, loadPluginSettings(sourcesOf(line)));
}

int listPlugins(const CommandLine& line) {
  const PluginCatalog catalog = catalogOf(line);
  std::cout << (line.json ? listPluginsJson(catalog) : listPluginsText(catalog));
  return 0;
}

// Returns the role and the name in "store.sqlite" or "store-sqlite".
std::pair<std::string, std::string> roleAndNameIn(const std::string& text) {
  if (const auto dot = text.find('.'); dot != std::string::npos)
    return {text.substr(0, dot), text.substr(dot + 1)};
  for (const char* role : {"consensus", "transport", "store", "sink"})
    if (withoutRolePrefix(role, text) != text) return {role, text};
  throw ConfigError("--plugin-help '" + text + "': expected KIND.ID, for example consensus.raft");
}

int helpOnPlugin(const CommandLine& line) {
  const auto [role, plugin] = roleAndNameIn(line.pluginHelp);
  const PluginCatalog catalog = catalogOf(line);
  PluginLibraries libraries({});
  std::cout << pluginHelp(libraries.component(catalog, role, pluginIdOf(catalog, role, plugin)));
  return 0;
}

// The files of the plugins are read whole to be checked. Left to itself, glibc would take such buffers from
// its heap after the first one, and keep them.
void returnLargeBuffers() {
  constexpr int largeFrom = 4 * 1024 * 1024;
  mallopt(M_MMAP_THRESHOLD, largeFrom);
}

// A node that starts may wait for its log file. One that runs must not.
LogOutput outputOf(const LogSettings& settings, bool running) {
  try {
    const std::string file = settings.file ? settings.file->string() : "";
    return running ? openLogInTime(settings.format, file) : LogOutput(settings.format, file);
  } catch (const std::exception& error) {
    throw ConfigError(std::string("[log] file: ") + error.what() +
                      "; allowed: a file that this user may write");
  }
}

void allowFilesFor(const HttpSettings& http, Log& log) {
  const std::uint64_t used = filesBesideChecks(http), files = used + reservedDescriptors(used);
  if (const std::uint64_t allowed = allowOpenFiles(files + kFilesForChecks); allowed < files)
    log.warn("open_files_limited", {{"allowed", allowed},
                                    {"needed", files},
                                    {"for", "http.max_connections"},
                                    {"effect", "clients may be refused before that"}});
}

std::chrono::milliseconds leaveTime(const NodeSettings& node) {
  using std::chrono::milliseconds;
  return node.leaveOnStop ? std::chrono::duration_cast<milliseconds>(node.leaveTimeout) : milliseconds(0);
}

// Plugins are searched anew each time: their files may have been replaced, or come since.
ConfigurationSource sourceFor(const CommandLine& line, PluginLibraries& libraries, LineLog& log,
                              Signals& signals, Settings& running) {
  ConfigurationSource source;
  const auto load = [&line, &running] {
    Settings fresh = reloadSettings(line, running);
    fresh.http.reservedPort = running.http.reservedPort;
    return fresh;
  };
  source.read = [&, load] {
    Settings fresh = load();
    const PluginCatalog catalog = findPlugins(line.pluginPath, fresh.plugins);
    ChosenPlugins plugins = choosePlugins(fresh, catalog, libraries, DataFolder::LeaveAlone);
    logDoubts(fresh, &plugins, log);
    return Configuration{std::move(fresh), std::move(plugins)};
  };
  source.readSink = [&, load](const std::string& name) {
    const Settings fresh = load();
    return chooseSink(fresh, name, findPlugins(line.pluginPath, fresh.plugins), libraries);
  };
  source.prepareProcess = [&](const Settings& next) -> Task {
    return [&, level = next.log.level, output = outputOf(next.log, true), http = next.http,
            more = leaveTime(next.node), files = next.filesWithSections]() mutable {
      running.filesWithSections = std::move(files);
      log.change(level, std::move(output));
      allowFilesFor(http, log);
      signals.started(more);
    };
  };
  return source;
}

// After a rotation, whatever is wrong with the configuration.
void reopen(LineLog& log) {
  try {
    log.reopen();
  } catch (const std::exception& error) {
    log.error("log_not_reopened",
              {{"reason", error.what()}, {"effect", "logging continues to the old file"}});
  }
}

// Returns the exit code, or nothing if the node has to start again as a new member.
std::optional<int> runNode(const CommandLine& line, Settings& settings, LineLog& log, Signals& signals,
                           SystemdNotifier& manager, ReloadSocket& reloads) {
  allowFilesFor(settings.http, log);
  const PluginCatalog catalog = findPlugins(line.pluginPath, settings.plugins);
  PluginLibraries libraries(settings.node.dataDir / "plugins",
                            PluginTrust::ofThisProcess(settings.plugins.allow));
  std::atomic<int> exitCode{0};
  std::atomic<bool> rejoins{false};
  const PortReservation port(settings.http);
  ChosenPlugins plugins = choosePlugins(settings, catalog, libraries, DataFolder::Prepare,
                                        {&log, [&signals] { return signals.endIsWanted(); }});
  logDoubts(settings, &plugins, log);
  startReturningFreeMemory();
  RunningNode node(settings, std::move(plugins), log,
                   [&](int code, const std::string&) {
                     exitCode = code;
                     rejoins = code == 0 && isMarkedRemoved(settings.node.dataDir);
                     rejoins ? signals.wake() : signals.fail();
                   },
                   {.source = sourceFor(line, libraries, log, signals, settings),
                    .droppedLogLines = [&log] { return log.lost(); }});
  node.start();
  signals.started(leaveTime(settings.node));
  manager.ready();
  reportFrom(node.loop(), manager, [&node] { return readinessOf(node.cluster()); });
  reloads.serve(node.loop(),
                [&node](facade::Callback<facade::ReloadView> done) { node.reload(std::move(done)); });
  for (int number = SIGHUP; !Signals::isEnd(number);) {
    number = signals.next();
    if (rejoins && !Signals::isEnd(number)) return std::nullopt;
    if (number == SIGHUP) {
      manager.reloading();
      reopen(log);
      node.reload([&manager](const facade::Answer<facade::ReloadView>&) { manager.ready(); });
    } else if (number == SIGUSR1) {
      reopen(log);
    } else if (number != Signals::kFailed) {
      log.info("stopping", {{"signal", number == SIGINT ? "INT" : "TERM"}});
    }
  }
  manager.stopping(signals.patience());
  node.stop();
  return exitCode.load();
}

int run(const CommandLine& line) {
  forkIfPid1();
  returnLargeBuffers();
  installCrashHandler();
  Signals signals;
  LoadedSettings loaded = loadSettings(sourcesOf(line));
  LineLog log(loaded.settings.log.level, outputOf(loaded.settings.log, false));
  for (const std::string& variable : loaded.ignoredVariables)
    log.warn("environment_ignored", {{"variable", variable}, {"reason", kNamesNoSection}});
  try {
    SystemdNotifier manager(log);
    ReloadSocket reloads;
    for (;; loaded.settings = reloadSettings(line, loaded.settings))
      if (const auto exitCode = runNode(line, loaded.settings, log, signals, manager, reloads))
        return *exitCode;
  } catch (const std::exception& error) {
    // stderr gets it from main(), and is not where everybody looks.
    if (loaded.settings.log.file) log.error("failed", {{"reason", error.what()}});
    throw;
  }
}

int act(const CommandLine& line) {
  switch (line.action) {
    case CommandLine::Action::Run: return run(line);
    case CommandLine::Action::CheckConfig: return checkConfig(line);
    case CommandLine::Action::PrintConfig: return printConfig(line);
    case CommandLine::Action::Reload: reloadNodeAt(line.reloadSocket); return 0;
    case CommandLine::Action::ListPlugins: return listPlugins(line);
    case CommandLine::Action::PluginHelp: return helpOnPlugin(line);
    case CommandLine::Action::Version:
      std::cout << "clusterkitd " << kVersion << "\n";
      if (!kIsOptimized) std::cout << "This build is unoptimized; " << kUnoptimizedAdvice << ".\n";
      return 0;
    case CommandLine::Action::Help: std::cout << usage(); return 0;
  }
  return 0;
}

int guardedMain(int argc, const char* const* argv) {
  const auto say = [](const std::exception& error, int code) {
    writeFatalMessage(std::string(markOnStderr(LogLevel::Error)) + "clusterkitd: " + error.what() + "\n");
    return code;
  };
  try {
    return act(parseCommandLine(argc, argv));
  } catch (const AddressMissing& error) {
    return say(error, kExitAddressInUse);
  } catch (const ConfigError& error) {
    return say(error, kExitConfiguration);
  } catch (const PluginRefused& error) {
    return say(error, kExitPlugin);
  } catch (const PluginError& error) {
    return say(error, kExitPlugin);
  } catch (const NodeFailure& error) {
    return say(error, error.exitCode);
  } catch (const std::exception& error) {
    return say(error, kExitPlugin);
  }
}

// exit() in a plugin would end the node as if all were well.
std::atomic<bool> mainHasReturned{false};

void refuseForeignExit() {
  if (mainHasReturned) return;
  const char* plugin = currentPlugin().plugin;
  writeFatalMessage(std::string("clusterkitd: ended by exit() in ") +
                    (plugin != nullptr ? plugin : "a thread of a plugin") + "\n");
  _exit(kExitPlugin);
}

}  // namespace
}  // namespace clusterkit

int main(int argc, char** argv) {
  clusterkit::reserveStandardDescriptors();
  std::atexit(clusterkit::refuseForeignExit);
  const int code = clusterkit::guardedMain(argc, argv);
  clusterkit::mainHasReturned = true;
  return code;
}
