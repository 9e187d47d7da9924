#include "clients/cpp/sharding/history_file.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <clusterkit/sharded_store.hpp>
#include <system_error>
#include <vector>

#include "base/text.hpp"
#include "os/durable_files.hpp"
#include "os/file_identity.hpp"
#include "os/replace_file.hpp"

namespace clusterkit {
namespace {

constexpr std::string_view kHistoryText =
    "ClusterKit: the store beside this file has every write that it took. Leave this file out of backups.\n";
constexpr std::size_t kMaxHistoryBytes = 512;

std::string lastError() { return std::generic_category().message(errno); }

}  // namespace

HistoryFile::HistoryFile(std::filesystem::path path) : path_(std::filesystem::absolute(path)) {}

void HistoryFile::refuse(const std::string& problem) const {
  throw StoreError("historyFile " + path_.string() + ": " + problem, 0);
}

std::optional<HistoryFile::Identities> HistoryFile::read() const {
  if (::access(path_.parent_path().c_str(), W_OK | X_OK) != 0)
    refuse("its directory cannot be written: " + lastError());
  const OwnedDescriptor file(::open(path_.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.open() && errno == ENOENT) return std::nullopt;
  std::string text(kMaxHistoryBytes, '\0');
  const ssize_t size = file.open() ? ::read(file.get(), text.data(), text.size()) : -1;
  if (size < 0) refuse("cannot be read: " + lastError());
  text.resize(static_cast<std::size_t>(size));
  if (!text.starts_with(kHistoryText.substr(0, kHistoryText.find(':') + 1)))
    refuse("is not a file of the library's own: name one that does not exist yet");
  const std::vector<std::string> lines = splitTrimmed(text, '\n');
  return Identities{lines.size() > 1 ? lines[1] : "", identityOfFile(file.get())};
}

HistoryFile::Kind HistoryFile::kind() const {
  const auto identities = read();
  if (!identities) return Kind::Missing;
  const auto& [written, actual] = *identities;
  return written.empty() || actual.empty() || written == actual ? Kind::Original : Kind::Copy;
}

void HistoryFile::create() const {
  if (const auto identities = read(); identities && identities->written == identities->actual) return;
  try {
    FileReplacement file(path_, {.mode = 0666});
    const std::string identity = identityOfFile(file.descriptor());
    file.write(std::string(kHistoryText) + (identity.empty() ? "" : identity + "\n"));
    file.commit();
  } catch (const ReplaceError& error) {
    refuse((error.isSync() ? "cannot be synced: " : "cannot be written: ") + error.code().message());
  } catch (const std::filesystem::filesystem_error& error) {
    refuse("cannot be written: " + error.code().message());
  }
}

void HistoryFile::remove() const {
  if (!read()) return;
  if (::unlink(path_.c_str()) != 0) refuse("cannot be removed: " + lastError());
  sync(path_.parent_path());
}

void HistoryFile::sync(const std::filesystem::path& path) const {
  if (const int error = trySync(path); error != 0)
    refuse("cannot be synced: " + std::generic_category().message(error));
}

}  // namespace clusterkit
