// The record of a data directory, folder.json. It names the plugins whose data the directory holds, and says
// whether the directory has been a member. It lies outside the store, so it survives the loss of the store.
// The functions block.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "clusterkit/types.hpp"

namespace clusterkit {

inline constexpr const char* kRecordFile = "folder.json";
inline constexpr const char* kDefaultStore = "sqlite";
inline constexpr const char* kMemoryStore = "memory";
inline constexpr const char* kDefaultConsensus = "raft";

// RecordedOptions is the section with which a plugin last ran. A change of the plugin starts the old one
// with these options.
struct RecordedOptions {
  // Paths among the values are absolute.
  std::map<std::string, std::string> values;
  // These are the names of the secrets that were set. Their values are never recorded.
  std::vector<std::string> secrets;

  friend bool operator==(const RecordedOptions&, const RecordedOptions&) = default;
};

struct FolderRecord {
  // These are plugin ids. An empty id means that the plugin is unknown.
  std::string store, consensus;
  // The store has held the log of a cluster at some time.
  bool member = false;
  // The store's data_dir is `store-<id>.data` instead of the data directory; see homeOf().
  bool ownFolder = false;
  RecordedOptions options;
  // These entries of the data directory are left from a change of the store, and still have to be removed.
  std::vector<std::string> leftovers;
  // This is empty in the record of an older version.
  std::string transport = {};
  RecordedOptions transportOptions = {}, consensusOptions = {};
  ClusterId cluster = {};
  // These are the HTTP addresses of a few other nodes, for the time in which the store is being copied.
  std::vector<std::string> peers = {};
  // The last start has failed to change to the store `failedStore`, for the reason `storeFailure`.
  std::string failedStore = {}, storeFailure = {};
  // The node runs two transports, or did so when it crashed.
  bool changesTransport = false;
  // The node last ran with another consensus configured than `consensus`.
  bool changesConsensus = false;
  // The node has applied a state that needs no migration, so no start has to look for older nodes.
  bool migrated = false;
  // The node prefers these for ${system.address.…}, as long as the machine has them.
  std::set<std::string> addresses = {};

  friend bool operator==(const FolderRecord&, const FolderRecord&) = default;
};

// Reads the record. Returns nothing if the directory has none. Throws NodeFailure if the file is unreadable,
// damaged, or of an unknown format.
std::optional<FolderRecord> readRecord(const std::filesystem::path& dataDir);
// Replaces the record atomically, and returns when it is durable. Throws std::system_error.
void writeRecord(const std::filesystem::path& dataDir, const FolderRecord& record);

}  // namespace clusterkit
