// The named value in a node's store that says which log the store holds. Each change of the consensus plugin
// begins a new log in the same store. Call the functions on the node loop.
#pragma once

#include <cstdint>
#include <optional>
#include <sstream>
#include <string>

#include "host/ports/store_port.hpp"

namespace clusterkit {

inline constexpr const char* kLogRecordName = "core.log";

struct LogName {
  std::uint64_t number = 0;  // This many seals precede the log.
  std::string plugin = {};   // It is empty if the store has no record.
  std::uint64_t term = 0;    // The store's first snapshot of the log had this term. It is 0 after a join.
};

// Returns the id under which the consensus plugin knows the cluster. It keeps the messages of two logs apart,
// and also their data in an engine.
constexpr ClusterId logIdOf(ClusterId cluster, std::uint64_t number) {
  constexpr std::uint64_t kLowBits = 0xffff;
  return ClusterId((cluster.value & ~kLowBits) | ((cluster.value + number) & kLowBits));
}

// Encodes the value. `next` replaces `current` at the moment at which the store commits a snapshot with the
// term of `next`.
std::string encodeLogRecord(ClusterId cluster, const LogName& current, const LogName& next = {});

// LogRecord is the decoded value. A LogName with an empty `plugin` was absent or could not be read.
struct LogRecord {
  LogName current, next;
  // Returns true if the store has already committed the first snapshot of `next`.
  bool nextHasBegun(const StoreImage& image) const {
    return !next.plugin.empty() && image.snapshot.term >= next.term;
  }
};

// Returns nothing if the value is empty, or of another cluster or generation. It may run on any thread.
inline std::optional<LogRecord> decodeLogRecord(ClusterId cluster, const std::string& value) {
  std::istringstream words(value);
  std::string owner;
  if (!(words >> owner) || owner != hex64(cluster.value)) return std::nullopt;
  LogRecord record;
  for (LogName* log : {&record.current, &record.next})
    if (!(words >> log->number >> log->plugin >> log->term)) *log = {};
  return record;
}

struct StoredLog {
  LogName name;
  StoreImage image;
  // A crash has prevented adoptLog(), which must run before a consensus starts. `image` anticipates it.
  bool needsAdoption = false;
};
using StoredLogHandler = UniqueFunction<void(Result<StoredLog>)>;

// Makes the record and the hard state those of the log `name`, whose snapshot in `image` the store has
// committed. No consensus may have run on that snapshot.
void adoptLog(StorePort& store, ClusterId cluster, StoredLog log, StoredLogHandler done);

// Finds out which log a store holds that was opened with `image`, and writes nothing. A record of another
// cluster or generation is ignored. Fails if the store fails or is damaged.
void loadLog(StorePort& store, ClusterId cluster, StoreImage image, StoredLogHandler done);

}  // namespace clusterkit
