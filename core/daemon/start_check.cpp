#include "daemon/start_check.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <optional>
#include <system_error>
#include <utility>

#include "base/exit_code.hpp"
#include "base/text.hpp"
#include "datadir/data_copy.hpp"
#include "datadir/prepared_folder.hpp"
#include "net/listening.hpp"
#include "net/lookup.hpp"
#include "node/frontends/server_tls.hpp"
#include "node/launch.hpp"
#include "node/running_node.hpp"
#include "os/owned_descriptor.hpp"

namespace clusterkit {
namespace {

namespace fs = std::filesystem;

// `key`: as errors name it.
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

// The store locks its folder for as long as a node runs.
bool nodeRunsIn(const fs::path& dataDir) {
  const OwnedDescriptor lock(::open((dataDir / "store" / "lock").c_str(), O_RDONLY | O_CLOEXEC));
  return lock.get() >= 0 && ::flock(lock.get(), LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK;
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
  const auto listen = settings.transport.values.find("listen");
  if (listen == settings.transport.values.end()) return taken;
  // Only an address is one: other transports listen elsewhere.
  if (const auto address = parseAddress(listen->second.text))
    checkListen("transport.listen", *address, taken);
  return taken;
}

// A key that the start would make, the rehearsal makes beside the copied data.
void redirectNewKey(Settings& settings, const fs::path& folder, const ck_component& transport) {
  const CheckedOptions options = pluginOptions(settings, settings.transport, transport);
  const auto isKeyFile = [](const ck_option& row) { return std::string_view(row.name) == "key_file"; };
  if (std::none_of(options.rows().begin(), options.rows().end(), isKeyFile) || !options.has("key_file"))
    return;
  const fs::path file = options.text("key_file");
  std::error_code ignored;
  if (fs::exists(file, ignored)) return;
  if (file.parent_path() != settings.node.dataDir) checkWritable("[transport] key_file", file);
  settings.transport.values["key_file"] = {(folder / "new.key").string(), options.origin("key_file")};
}

void rehearse(Settings settings, const DataCopy& data, const PluginCatalog& catalog,
              PluginLibraries& libraries) try {
  redirectNewKey(settings, data.folder(),
                 libraries.component(catalog, "transport", settings.plugins.transport));
  settings.node.dataDir = data.folder();
  NoLog log;
  ChosenPlugins chosen = choosePlugins(settings, catalog, libraries, DataFolder::LeaveAlone);
  RunningNode(settings, std::move(chosen), log, [](int, const std::string&) {}).rehearse();
} catch (const NodeFailure& failure) {
  // What is wrong with a store, it says of a folder; here the reader looks for a key.
  const std::string key = failure.exitCode == kExitStore ? "node.data_dir: " : "";
  throw NodeFailure(failure.exitCode, key + data.ofOriginal(failure.what()));
}

}  // namespace

std::vector<std::string> checkStart(const Settings& settings, const PluginCatalog& catalog,
                                    PluginLibraries& libraries) {
  checkDataFolder(settings.node.dataDir);
  if (settings.log.file) checkWritable("[log] file", *settings.log.file);
  NoLog log;
  (void)serverTls(settings, log);
  if (nodeRunsIn(settings.node.dataDir)) return {};
  std::vector<std::string> notes = checkAddresses(settings);
  std::optional<DataCopy> data;
  try {
    if (notes.empty()) data.emplace(settings.node.dataDir);
  } catch (const fs::filesystem_error& error) {
    notes.push_back(
        "node.data_dir = " + settings.node.dataDir.string() +
        ": what it holds was not checked, because no copy can be made: " + error.code().message());
  }
  if (data) rehearse(settings, *data, catalog, libraries);
  return notes;
}

}  // namespace clusterkit
