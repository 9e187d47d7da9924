// The messages between the stores of a partition's owners.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "clusterkit/sharded_store.hpp"
#include "clusterkit/types.hpp"
#include "placement/partition_id.hpp"

namespace clusterkit {

// `epoch` is the partition's epoch as the sender knows it. The receiver refuses an older epoch, and catches
// up with a newer one first.
struct StoreRequest {
  enum class Kind : std::uint8_t {
    Keep = 1,       // Stores the value if its version is higher.
    Read = 2,       // Reads a key, for a client that reads at all owners.
    BeginCopy = 3,  // Asks whether the sender may copy the partition.
    EndCopy = 4,    // Asks whether the receiver was in sync throughout the copy.
    Finish = 5,     // Asks the primary to complete a write that began before it took over.
    Settle = 6,     // Asks the primary to store its value of a key at all owners, and to name its version.
  };
  Kind kind = Kind::Keep;
  PartitionId partition;
  Epoch epoch;
  std::string key = {};
  VersionedValue value = {};
  // This is the sender's cluster, because two clusters may have equal epochs. 0 means unspecified.
  ClusterId cluster = {};
};

struct StoreReply {
  enum class Code : std::uint8_t {
    Done = 1,
    OldEpoch = 2,  // `epoch` is newer than the request's.
    NotReady = 3,  // The store is starting, or does not know the request's epoch yet. Ask again.
    NotWhole = 4,  // The store is not in sync, and is no source for a copy.
    Replaced = 5,  // A later write exists. The write to finish may or may not have preceded it.
  };
  Code code = Code::Done;
  Epoch epoch;
  // The run changes with each start of the store, and whenever the store ceases to be in sync.
  std::uint64_t run = 0;
  // This is the result of a Read or, without bytes, of a Settle.
  std::optional<VersionedValue> value = {};
};

}  // namespace clusterkit
