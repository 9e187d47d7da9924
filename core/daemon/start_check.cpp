#include "daemon/start_check.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <functional>
#include <system_error>
#include <utility>

#include "base/exit_code.hpp"
#include "base/text.hpp"
#include "datadir/data_copy.hpp"
#include "datadir/folder_lock.hpp"
#include "datadir/offline_host.hpp"
#include "datadir/prepared_folder.hpp"
#include "datadir/recorded_options.hpp"
#include "datadir/store_change.hpp"
#include "host/ports/transport_port.hpp"
#include "net/bound_name.hpp"
#include "net/listening.hpp"
#include "net/lookup.hpp"
#include "node/frontends/server_tls.hpp"
#include "node/launch.hpp"
#include "node/running_node.hpp"
#include "node/swap/consensus_check.hpp"
#include "node/swap/former_plugins.hpp"
#include "os/line_ends.hpp"
#include "runtime/line_log.hpp"
#include "tls/peer.hpp"

namespace clusterkit {
namespace {

namespace fs = std::filesystem;

// `key` is the key's name in error messages.
void checkWritable(const std::string& key, const fs::path& file) {
  std::error_code ignored;
  const bool there = fs::exists(file, ignored);
  const fs::path written = there ? file : file.parent_path();
  int error = fs::is_directory(file, ignored) ? EISDIR : 0;
  if (error == 0 && ::faccessat(AT_FDCWD, written.c_str(), there ? W_OK : W_OK | X_OK, AT_EACCESS) != 0)
    error = errno;
  if (error != 0)
    throw NodeFailure(kExitConfiguration, key + " = " + inQuotes(file.string()) + ": cannot be written: " +
                                              std::generic_category().message(error));
}

bool nodeRunsIn(const fs::path& dataDir) {
  return !FolderLock::take(dataDir, FolderLock::Use::Read) ||
         !FolderLock::take(storeLockOf(dataDir), FolderLock::Use::Read);
}

void checkListen(const std::string& key, const Address& address, std::vector<std::string>& taken) {
  const std::string what = key + " = " + toString(address) + ": cannot listen there: ";
  try {
    net::listenOn(address, 1);
  } catch (const std::system_error& error) {
    const std::string line = what + error.code().message();
    if (error.code() != std::errc::address_in_use) throw NodeFailure(kExitConfiguration, line);
    taken.push_back(line);
  } catch (const net::LookupError& error) {
    throw NodeFailure(kExitConfiguration, what + error.what());
  }
}

std::vector<std::string> checkAddresses(const Settings& settings) {
  std::vector<std::string> taken;
  checkListen("http.listen", settings.http.listen, taken);
  for (const Address& address : settings.http.alsoListen) checkListen("http.listen", address, taken);
  const auto listen = settings.transport.values.find("listen");
  if (listen == settings.transport.values.end()) return taken;
  // Other transports may listen on something that is not a network address.
  if (const auto address = parseAddress(listen->second.text))
    checkListen("transport.listen", *address, taken);
  return taken;
}

// Checks that the start could create the transport's key file, if it has to.
void checkNewKey(const Settings& settings, const CheckedOptions& transport) {
  const auto isKeyFile = [](const ck_option& row) { return std::string_view(row.name) == "key_file"; };
  if (std::ranges::none_of(transport.rows(), isKeyFile) || !transport.has("key_file")) return;
  const fs::path file = transport.text("key_file");
  std::error_code ignored;
  if (!fs::exists(file, ignored) && file.parent_path() != settings.node.dataDir)
    checkWritable("[transport] key_file", file);
}

// Checks that the other members would accept the certificate. The node itself would start with it.
void checkMemberCertificate(const Settings& settings, const CheckedOptions& transport) try {
  const std::string bound = net::readBoundName(settings.node.dataDir);
  if (bound.empty() || settings.plugins.transport != "tls") return;
  const tls::Files files{transport.text("certificate"), transport.text("key"), transport.text("authorities")};
  const std::string refusal =
      tls::whyNotOf(bound, tls::ownIdentity(*tls::Context::forPeers(files), files), files);
  if (!refusal.empty())
    throw NodeFailure(kExitConfiguration,
                      "[transport] certificate: " + refusal + "; the other members would refuse this node");
} catch (const tls::SetupError& error) {
  throw NodeFailure(kExitConfiguration, std::string("[transport] ") + error.what());
}

// TrialStart runs the configured plugins on a copy of the data. create() and start() throw
// std::filesystem::filesystem_error if they cannot make the copy.
class TrialStart {
 public:
  // All arguments must outlive the object.
  TrialStart(const Settings& settings, const ChosenPlugins& chosen, const PluginCatalog& catalog,
             PluginLibraries& libraries)
      : settings_(settings), chosen_(chosen), catalog_(catalog), libraries_(libraries) {}

  // Creates the instances, because only then does a plugin check its options in combination.
  void create() {
    DataCopy copy(settings_.node.dataDir, placeForCopy());
    onCopy(copy, DataCopy::Paths::Inputs, DataFolder::LeaveAlone, [](RunningNode&) {});
  }

  // Returns true if the directory has lost its log, so that the real start will join again.
  bool start(const KnownFolder& known) {
    DataCopy copy(settings_.node.dataDir, placeForCopy());
    copy.fill();
    FolderRecord record = known.record;
    if (changesStore(settings_, record)) {
      const ck_component& former = formerStore(settings_, record, catalog_, libraries_);
      ConfigSection section = recordedSection(settings_.node.dataDir, record);
      copy.redirect(section, recordedOptions(section, former, settings_.node.dataDir), DataCopy::Paths::Data);
      for (const auto& [key, value] : section.values) record.options.values[key] = value.text;
    }
    // The copy lacks some of the traces that the original was recognized by.
    if (record.store.empty()) {
      record.store = settings_.plugins.store;
      record.consensus = settings_.plugins.consensus;
    }
    try {
      writeRecord(copy.folder(), record);
    } catch (const std::system_error& error) {
      throw fs::filesystem_error(error.what(), error.code());
    }
    bool joinsAgain = false;
    onCopy(copy, DataCopy::Paths::Data, DataFolder::Prepare, [&](RunningNode& node) {
      node.rehearse();
      joinsAgain = node.joinsAgain();
    });
    return joinsAgain;
  }

 private:
  fs::path placeForCopy() const {
    const fs::path& dataDir = settings_.node.dataDir;
    std::error_code ignored;
    const bool usable =
        fs::is_directory(dataDir, ignored) && ::faccessat(AT_FDCWD, dataDir.c_str(), W_OK, AT_EACCESS) == 0;
    return usable ? dataDir : fs::temp_directory_path();
  }

  void onCopy(DataCopy& copy, DataCopy::Paths ofStore, DataFolder directory,
              const std::function<void(RunningNode&)>& use) try {
    Settings settings = settings_;
    settings.node.dataDir = copy.folder();
    copy.redirect(settings.store, chosen_.store.options, ofStore);
    copy.redirect(settings.transport, chosen_.transport.options, DataCopy::Paths::Inputs);
    copy.redirect(settings.consensus, chosen_.consensus.options, DataCopy::Paths::Inputs);
    for (std::size_t i = 0; i < settings.sinks.size(); ++i)
      copy.redirect(settings.sinks[i].section, chosen_.sinks[i].options, DataCopy::Paths::Inputs);
    NoLog log;
    ChosenPlugins plugins = choosePlugins(settings, catalog_, libraries_, directory, {.trialStart = true});
    RunningNode node(settings, std::move(plugins), log, [](int, const std::string&) {});
    use(node);
  } catch (const ConfigError& error) {
    throw ConfigError(copy.ofOriginal(error.what()));
  } catch (const PluginError& error) {
    throw NodeFailure(kExitPlugin, copy.ofOriginal(error.what()));
  } catch (const NodeFailure& failure) {
    // A full disk proves nothing here, because the real start also has the space that the copy takes.
    if (const auto* change = dynamic_cast<const StoreNotChanged*>(&failure); change && change->diskIsFull)
      throw fs::filesystem_error(failure.what(), std::make_error_code(std::errc::no_space_on_device));
    // A store's errors name a directory, but the reader of a check looks for a key.
    const std::string key = failure.exitCode == kExitStore ? "node.data_dir: " : "";
    throw NodeFailure(failure.exitCode, key + copy.ofOriginal(failure.what()));
  }

  const Settings& settings_;
  const ChosenPlugins& chosen_;
  const PluginCatalog& catalog_;
  PluginLibraries& libraries_;
};

// Returns an option that may name something that cannot be copied, such as a server or a device. Returns an
// empty string if there is none.
std::string optionThatLeadsOutside(const CheckedOptions& options) {
  for (const ck_option& row : options.rows()) {
    const std::string& text = options.text(row.name);
    const bool isFreeText =
        row.type == CK_TYPE_STRING || row.type == CK_TYPE_LIST || row.type == CK_TYPE_SECRET;
    std::error_code ignored;
    if (!text.empty() && (isFreeText || (row.type == CK_TYPE_PATH && fs::is_other(text, ignored))))
      return row.name;
  }
  return {};
}

std::string noteOfChange(const Settings& settings, const FolderRecord& record) {
  const fs::path& dataDir = settings.node.dataDir;
  return "plugins.store = " + settings.plugins.store + ": the next start changes the store of " +
         dataDir.string() + " from " + record.store + " to " + settings.plugins.store +
         ", and needs space for both";
}

// Returns why no instance of the transport can be created, or an empty text.
std::string whyNotCreated(const ChosenPlugin& transport) try {
  NoLog log;
  OfflineHost host(log);
  host.onLoop([&] {
    const TransportPort port(transport.component, transport.options.config(), host.parts(), nullptr);
  });
  return {};
} catch (const PluginError& error) {
  return error.what();
}

// Checks a change of the consensus or the transport. That is possible next to a running node, too.
void checkSwaps(Settings settings, const FolderRecord& record, const PluginCatalog& catalog,
                PluginLibraries& libraries, std::vector<std::string>& notes) {
  const PluginSettings& wanted = settings.plugins;
  if (record.consensus == wanted.consensus && record.transport == wanted.transport) return;
  settings.sinks.clear();
  ChosenPlugins chosen = choosePlugins(settings, catalog, libraries, DataFolder::LeaveAlone);
  std::string whyAtOnce = chooseFormerPlugins(settings, record, chosen, catalog, libraries);
  if (chosen.formerTransport) whyAtOnce = whyNotCreated(*chosen.formerTransport);
  const std::string transport = "plugins.transport = " + wanted.transport + ": ",
                    consensus = "plugins.consensus = " + wanted.consensus + ": ";
  const auto rolling = [](const std::string& former) {
    return "the cluster changes from " + former + " when all nodes have restarted with this line";
  };
  if (!whyAtOnce.empty())
    notes.push_back(transport + "all nodes must restart together, because " + record.transport +
                    " cannot run beside it: " + whyAtOnce);
  if (chosen.formerTransport && whyAtOnce.empty()) {
    const auto listen = settings.transport.values.find("listen");
    notes.push_back(transport + rolling(record.transport) +
                    (listen != settings.transport.values.end()
                         ? "; in a rolling restart, they must reach this node at " + listen->second.text
                         : ""));
  }
  if (!chosen.formerConsensus) return;
  const CallOutcome probed = checkNextConsensus(chosen, record.cluster);
  if (!probed.ok()) throw ConfigError(consensus + probed.text);
  notes.push_back(consensus + rolling(record.consensus));
}

std::string noteOfLostStore(const Settings& settings) {
  return "the data directory " + settings.node.dataDir.string() +
         " has been a member of a cluster, but its store " + settings.plugins.store +
         " is empty or gone: the next start joins again by cluster.seeds, and does not bootstrap a cluster";
}

// The node starts with such a hook, so this is not an error.
std::vector<std::string> notesOfHooks(const Settings& settings, const ChosenPlugins& chosen) {
  std::vector<std::string> notes;
  for (std::size_t i = 0; i < settings.sinks.size(); ++i) {
    const CheckedOptions& options = chosen.sinks[i].options;
    for (const ck_option& row : options.rows())
      if (row.type == CK_TYPE_PATH && std::string_view(row.name) == "command" &&
          hasWindowsLineEnds(options.text(row.name)))
        notes.push_back("[sink." + settings.sinks[i].rules.name +
                        "] command = " + inQuotes(options.text(row.name)) + ": " + kWindowsLineEnds);
  }
  return notes;
}

}  // namespace

std::vector<std::string> checkStart(Settings settings, const PluginCatalog& catalog,
                                    PluginLibraries& libraries) {
  const ChosenPlugins chosen = choosePlugins(settings, catalog, libraries, DataFolder::LeaveAlone);
  TrialStart trial(settings, chosen, catalog, libraries);
  std::vector<std::string> notes = notesOfHooks(settings, chosen);
  const auto attempt = [&](const char* what, const auto& step) {
    try {
      step();
    } catch (const fs::filesystem_error& error) {
      notes.push_back("node.data_dir = " + settings.node.dataDir.string() + ": " + what +
                      " not checked, because no copy can be made: " + error.code().message());
    }
  };
  attempt("the plugins' options together were", [&] { trial.create(); });
  checkDataFolder(settings.node.dataDir);
  if (settings.log.file) checkWritable("[log] file", *settings.log.file);
  NoLog log;
  (void)serverTls(settings, log);
  checkMemberCertificate(settings, chosen.transport.options);
  const KnownFolder known = checkFolderPlugins(settings, catalog);
  std::string outside = optionThatLeadsOutside(chosen.store.options);
  if (changesStore(settings, known.record)) {
    const fs::path& dataDir = settings.node.dataDir;
    const CheckedOptions former =
        recordedOptions(recordedSection(dataDir, known.record),
                        formerStore(settings, known.record, catalog, libraries), dataDir);
    if (outside.empty()) outside = optionThatLeadsOutside(former);
    notes.push_back(noteOfChange(settings, known.record));
  }
  if (known.record.member) checkSwaps(settings, known.record, catalog, libraries, notes);
  if (nodeRunsIn(settings.node.dataDir)) return notes;
  const std::vector<std::string> taken = checkAddresses(settings);
  notes.insert(notes.end(), taken.begin(), taken.end());
  if (!taken.empty()) return notes;
  checkNewKey(settings, chosen.transport.options);
  if (outside.empty())
    attempt("what it holds was", [&] {
      if (trial.start(known)) notes.push_back(noteOfLostStore(settings));
    });
  else
    notes.push_back("what the store holds was not checked, because its option " + outside +
                    " may name a place outside of the data directory");
  return notes;
}

}  // namespace clusterkit
