#include "datadir/folder_record.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <fstream>
#include <iterator>
#include <system_error>

#include "base/exit_code.hpp"
#include "base/json_body.hpp"
#include "base/node_failure.hpp"
#include "base/text.hpp"
#include "os/replace_file.hpp"

namespace fs = std::filesystem;

namespace clusterkit {
namespace {

constexpr std::uint64_t kRecordFormat = 1;
constexpr std::string_view kIdLetters = "abcdefghijklmnopqrstuvwxyz0123456789-";

void addTexts(JsonText& json, std::string_view name, const std::vector<std::string>& texts) {
  json.key(name).beginArray();
  for (const std::string& text : texts) json.string(text);
  json.endArray();
}

void addRecordedOptions(JsonText& json, const std::string& kind, const RecordedOptions& options) {
  json.key(kind + "_options").beginObject();
  for (const auto& [key, value] : options.values) json.field(key, value);
  json.endObject();
  addTexts(json, kind + "_secrets", options.secrets);
}

RecordedOptions parseRecordedOptions(const JsonBody& json, const std::string& kind) {
  RecordedOptions options;
  if (const auto values = json.object(kind + "_options")) options.values = values->textMap();
  options.secrets = json.texts(kind + "_secrets");
  return options;
}

std::string encodeRecord(const FolderRecord& record) {
  JsonText json;
  json.beginObject().field("format", kRecordFormat).field("store", record.store);
  json.field("consensus", record.consensus)
      .flag("member", record.member)
      .flag("own_folder", record.ownFolder);
  addRecordedOptions(json, "store", record.options);
  addTexts(json, "leftovers", record.leftovers);
  json.field("transport", record.transport).field("cluster", hex64(record.cluster.value));
  addRecordedOptions(json, "transport", record.transportOptions);
  addRecordedOptions(json, "consensus", record.consensusOptions);
  addTexts(json, "peers", record.peers);
  if (!record.failedStore.empty())
    json.field("failed_store", record.failedStore).field("store_failure", record.storeFailure);
  if (record.changesTransport) json.flag("changes_transport", true);
  if (record.changesConsensus) json.flag("changes_consensus", true);
  if (record.migrated) json.flag("migrated", true);
  if (!record.addresses.empty()) addTexts(json, "addresses", {std::from_range, record.addresses});
  return json.endObject().take() + "\n";
}

// Ids and leftovers become paths, and leftovers are removed: they must name nothing but a store's place.
void checkNames(const FolderRecord& record) {
  for (const std::string& id : {record.store, record.consensus, record.transport})
    if (id.find_first_not_of(kIdLetters) != std::string::npos)
      throw JsonError(inQuotes(id) + " is not a plugin id");
  for (const std::string& name : record.leftovers)
    if ((name != "store" && !name.starts_with("store-")) || name.find('/') != std::string::npos)
      throw JsonError(inQuotes(name) + " is not a leftover of a store");
}

FolderRecord decodeRecord(const JsonBody& json) {
  FolderRecord record;
  record.store = json.requiredText("store");
  record.consensus = json.requiredText("consensus");
  record.member = json.flag("member").value_or(true);
  record.ownFolder = json.flag("own_folder").value_or(false);
  record.options = parseRecordedOptions(json, "store");
  record.transport = json.text("transport").value_or("");
  record.transportOptions = parseRecordedOptions(json, "transport");
  record.consensusOptions = parseRecordedOptions(json, "consensus");
  record.cluster = ClusterId(parseHex64(json.text("cluster").value_or("")).value_or(0));
  record.peers = json.texts("peers");
  record.failedStore = json.text("failed_store").value_or("");
  record.storeFailure = json.text("store_failure").value_or("");
  record.changesTransport = json.flag("changes_transport").value_or(false);
  record.changesConsensus = json.flag("changes_consensus").value_or(false);
  record.migrated = json.flag("migrated").value_or(false);
  record.addresses.insert_range(json.texts("addresses"));
  record.leftovers = json.texts("leftovers");
  checkNames(record);
  return record;
}

// The node's user must be able to read what root writes in its directory.
std::optional<FileOwner> recordOwner(const fs::path& dataDir) {
  struct stat directory {};
  if (::geteuid() != 0 || ::stat(dataDir.c_str(), &directory) != 0 || directory.st_uid == 0)
    return std::nullopt;
  return FileOwner{directory.st_uid, directory.st_gid};
}

}  // namespace

std::optional<FolderRecord> readRecord(const fs::path& dataDir) {
  const fs::path file = dataDir / kRecordFile;
  std::ifstream in(file, std::ios::binary);
  if (!in && (errno == ENOENT || errno == ENOTDIR)) return std::nullopt;
  if (!in)
    throw NodeFailure(kExitStore,
                      file.string() + " cannot be read: " + std::generic_category().message(errno));
  try {
    const JsonBody json(std::string(std::istreambuf_iterator<char>(in), {}));
    if (const std::uint64_t format = json.requiredNumber("format"); format != kRecordFormat)
      throw NodeFailure(kExitStore, file.string() + " has format " + std::to_string(format) +
                                        "; this version reads format 1. Use the version that wrote it");
    return decodeRecord(json);
  } catch (const JsonError& error) {
    throw NodeFailure(kExitStore, file.string() + " is damaged: " + oneLine(error.what()) +
                                      ". Remove this file, and start the node with the plugins that it had");
  }
}

void writeRecord(const fs::path& dataDir, const FolderRecord& record) {
  try {
    replaceFile(dataDir / kRecordFile, encodeRecord(record), {.owner = recordOwner(dataDir)});
  } catch (const ReplaceError& error) {
    if (error.step() != ReplaceError::Step::Sync) throw;
    throw ReplaceError(ReplaceError::Step::Write, error.path(), error.code().value());
  }
}

}  // namespace clusterkit
