// What the stores of a partition's owners say to each other.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "clusterkit/sharded_store.hpp"
#include "clusterkit/types.hpp"
#include "placement/partition_id.hpp"

namespace clusterkit {

// `epoch` is the partition's as the sender knows it: an older one is refused, a newer one is caught up with first.
struct StoreRequest {
  enum class Kind : std::uint8_t {
    Keep = 1,       // this value, if its version is higher
    Read = 2,       // for clients that read at all owners
    BeginCopy = 3,  // may I copy from you?
    EndCopy = 4,    // have you been whole all the time?
    Finish = 5,     // to the primary: this write had begun when you took over, see to it that it is done
  };
  Kind kind = Kind::Keep;
  PartitionId partition;
  Epoch epoch;
  std::string key = {};
  VersionedValue value = {};
  ClusterId cluster = {};  // the sender's, for epochs of two clusters may be equal; 0: it does not say
};

struct StoreReply {
  enum class Code : std::uint8_t {
    Done = 1,
    OldEpoch = 2,  // `epoch` is newer than the request's
    NotReady = 3,  // it starts, or has not heard of the request's epoch yet: ask again
    NotWhole = 4,  // nobody can copy from it
    Replaced = 5,  // there is a later write already; whether the one to finish came before it, nobody knows
  };
  Code code = Code::Done;
  Epoch epoch;
  std::uint64_t run = 0;                     // another one after each start, and each break in being whole
  std::optional<VersionedValue> value = {};  // of a Read
};

}  // namespace clusterkit
