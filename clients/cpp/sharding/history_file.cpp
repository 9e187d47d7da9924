#include "clients/cpp/sharding/history_file.hpp"

#include <unistd.h>

#include <cerrno>
#include <clusterkit/sharded_store.hpp>
#include <fstream>
#include <system_error>

#include "os/durable_files.hpp"
#include "os/replace_file.hpp"

namespace clusterkit {
namespace {

constexpr std::string_view kHistoryText =
    "ClusterKit: the store beside this file has every write that it took. Leave this file out of backups.\n";

std::string lastError() { return std::generic_category().message(errno); }

}  // namespace

HistoryFile::HistoryFile(std::filesystem::path path) : path_(std::filesystem::absolute(path)) {}

void HistoryFile::refuse(const std::string& problem) const {
  throw StoreError("historyFile " + path_.string() + ": " + problem, 0);
}

bool HistoryFile::exists() const {
  if (::access(path_.parent_path().c_str(), W_OK | X_OK) != 0)
    refuse("its directory cannot be written: " + lastError());
  std::ifstream file(path_);
  if (!file && errno == ENOENT) return false;
  if (!file) refuse("cannot be read: " + lastError());
  std::string text(kHistoryText.find(':') + 1, '\0');
  if (!file.read(text.data(), static_cast<std::streamsize>(text.size())) || !kHistoryText.starts_with(text))
    refuse("is not a file of the library's own: name one that does not exist yet");
  return true;
}

void HistoryFile::create() const {
  if (exists()) return;
  try {
    replaceFile(path_, kHistoryText, {.mode = 0666});
  } catch (const ReplaceError& error) {
    refuse((error.isSync() ? "cannot be synced: " : "cannot be written: ") + error.code().message());
  } catch (const std::filesystem::filesystem_error& error) {
    refuse("cannot be written: " + error.code().message());
  }
}

void HistoryFile::remove() const {
  if (!exists()) return;
  if (::unlink(path_.c_str()) != 0) refuse("cannot be removed: " + lastError());
  sync(path_.parent_path());
}

void HistoryFile::sync(const std::filesystem::path& path) const {
  if (const int error = trySync(path); error != 0)
    refuse("cannot be synced: " + std::generic_category().message(error));
}

}  // namespace clusterkit
