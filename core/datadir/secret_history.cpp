#include "datadir/secret_history.hpp"

#include "base/exit_code.hpp"
#include "base/node_failure.hpp"
#include "datadir/folder_record.hpp"
#include "os/replace_file.hpp"

namespace fs = std::filesystem;

namespace clusterkit {
namespace {

constexpr const char* kSecretLoadedFile = "secret-loaded";

// With certificates or with keys from the operator, a cluster secret leaves no trace in the directory.
bool ranUnencrypted(const FolderRecord& record) {
  const RecordedOptions& options = record.transportOptions;
  const bool hadKey = options.values.contains("key_file") || options.values.contains("secret_key_file") ||
                      !options.secrets.empty();
  return record.transport == "zmq" && !record.changesTransport && !hadKey;
}

}  // namespace

bool isMemberWithoutSecret(const fs::path& dataDir) try {
  const std::optional<FolderRecord> record = readRecord(dataDir);
  return record && record->member && ranUnencrypted(*record) && !fs::exists(dataDir / kTransportKeyFile) &&
         !fs::exists(dataDir / kSecretLoadedFile);
} catch (const fs::filesystem_error& error) {
  throw NodeFailure(kExitStore, error.path1().string() + " cannot be read: " + error.code().message());
}

void markSecretLoaded(const fs::path& dataDir) { replaceFile(dataDir / kSecretLoadedFile, ""); }

}  // namespace clusterkit
