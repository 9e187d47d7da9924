// What a data folder knows of itself: the plugins whose data it holds, and whether it has been a member. The record lies
// beside the store, so it is still there when the store is gone. Blocking.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace clusterkit {

inline constexpr const char* kRecordFile = "folder.json";
inline constexpr const char* kDefaultStore = "sqlite";
inline constexpr const char* kMemoryStore = "memory";
inline constexpr const char* kDefaultConsensus = "raft";

// The section [store] as the store ran with it. A change of the store opens the old one with these.
struct RecordedOptions {
  std::map<std::string, std::string> values;  // paths are absolute
  std::vector<std::string> secrets;  // names of the secrets that were set; their values are never recorded

  friend bool operator==(const RecordedOptions&, const RecordedOptions&) = default;
};

struct FolderRecord {
  std::string store, consensus;  // ids; empty: not known
  bool member = false;           // the store has held the log of a cluster
  bool ownFolder = false;        // see homeOf()
  RecordedOptions options;
  std::vector<std::string>
      leftovers;  // names in the data folder that a change of the store has yet to remove

  friend bool operator==(const FolderRecord&, const FolderRecord&) = default;
};

// Nothing: the folder has none. Throws NodeFailure when it cannot be read.
std::optional<FolderRecord> readRecord(const std::filesystem::path& dataDir);
// One atomic step, on disk when this returns. Throws std::system_error.
void writeRecord(const std::filesystem::path& dataDir, const FolderRecord& record);

}  // namespace clusterkit
