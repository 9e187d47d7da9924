// The records that the log keeps in the engine and in a node's store, and the message between nodes.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "log/engine.hpp"

namespace clusterkit::etcd {

// These numbers are stored. They differ from all entry types of the Raft plugin.
enum class EntryType : std::uint32_t { Command = 16, Members = 17, Election = 18 };

// The end of a log. Equal positions mean equal logs, because the hash is chained over all entries.
struct Position {
  std::uint64_t index = 0, epoch = 0, hash = 0;
  std::uint64_t bytes = 0;  // The size of all entries so far, including a fixed overhead for each.

  // Returns the position after one more entry.
  Position next(std::uint64_t inEpoch, EntryType type, std::string_view data) const;
  bool operator==(const Position&) const = default;
};

// One entry of the log. `at` is the position of the log that ends with this entry.
struct Entry {
  Position at;
  EntryType type = EntryType::Command;
  std::string data;
};

// The entries that one transaction has added to the log. They all have the same epoch.
struct Batch {
  Position before, after;
  std::uint64_t parts = 0;     // The number of separate keys that hold the body; 0 = it is inline.
  std::string body;            // The encoded entries.
  std::vector<Entry> entries;  // Empty until the body is decoded.
};

struct Member {
  std::uint64_t id = 0;
  std::string endpoint, publicKey;
  bool learner = false;  // Kept only for the host. Any member may lead.
};

// The member list as of one log entry.
struct Members {
  std::uint64_t index = 0;  // The index of that entry.
  std::vector<Member> all;
  std::vector<std::uint64_t> removed;  // The most recently removed members, oldest first.

  const Member* find(std::uint64_t id) const;  // Returns null if `id` is not a member.
  bool wasRemoved(std::uint64_t id) const;
};

// What a snapshot holds beside the host's state.
struct Checkpoint {
  Position at;
  Members members;
};

// Describes the snapshot in the engine.
struct Manifest {
  Checkpoint checkpoint;
  std::uint64_t epoch = 0;  // The epoch of the leader that uploaded it.
  std::uint64_t size = 0;   // In bytes. 0 means that the log begins at a snapshot that is not uploaded yet.
  std::uint64_t checksum = 0;
};

// The value of the key `leader`. No two leaderships have the same value, so a write that compares it is
// fenced.
struct Leader {
  std::uint64_t member = 0, epoch = 0, run = 0;
  LeaseId lease = 0;
  bool operator==(const Leader&) const = default;
};

// The value of the key `next`: the successor that the leader of `epoch` prefers.
struct Successor {
  std::uint64_t member = 0, epoch = 0;
};

// The value of a key `alive/<member>`: the process that holds the member's lease.
struct Holder {
  std::uint64_t boot = 0;
  std::uint64_t run = 0;  // Random, because two copies of a data directory can have the same boot number.
  LeaseId lease = 0;
  std::uint64_t seconds = 0;           // The TTL of the lease.
  std::uint64_t unreachableEpoch = 0;  // The leader of this epoch does not reply to this member; 0 = none.
  bool operator==(const Holder&) const = default;
};

// A message between two nodes. The receiver replies to every message that is not itself a reply.
struct Note {
  std::uint64_t cluster = 0;
  bool isReply = false;
  std::uint64_t applied = 0;  // The last index that the sender has applied.
  std::uint64_t needs = 0;    // The sender needs a snapshot at this index or later to continue; 0 = none.
  bool full = false;          // The engine refuses the sender's writes for lack of space.
};

}  // namespace clusterkit::etcd
