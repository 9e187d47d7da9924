// What the log keeps in the engine and in a node's store, and what nodes tell each other. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "log/engine.hpp"

namespace clusterkit::etcd {

// The numbers are stored, and are none of Raft's.
enum class EntryType : std::uint32_t { Command = 16, Members = 17, Election = 18 };

// The end of a log. Equal positions mean equal logs, because the hash is chained over all entries.
struct Position {
  std::uint64_t index = 0, epoch = 0, hash = 0;
  std::uint64_t bytes = 0;  // of all entries so far

  Position next(std::uint64_t inEpoch, EntryType type, std::string_view data) const;
  bool operator==(const Position&) const = default;
};

struct Entry {
  Position at;
  EntryType type = EntryType::Command;
  std::string data;
};

// Entries of one epoch that one transaction has added to the log.
struct Batch {
  Position before, after;
  std::uint64_t parts = 0;     // not 0: the body is in so many keys of their own
  std::string body;            // the encoded entries
  std::vector<Entry> entries;  // empty until the body is decoded
};

struct Member {
  std::uint64_t id = 0;
  std::string endpoint, publicKey;
  bool learner = false;  // only kept for the host: every member may lead
};

struct Members {
  std::uint64_t index = 0;  // of the entry that made them
  std::vector<Member> all;
  std::vector<std::uint64_t> removed;  // the latest, oldest first

  const Member* find(std::uint64_t id) const;
  bool wasRemoved(std::uint64_t id) const;
};

// What a snapshot holds beside the host's state.
struct Checkpoint {
  Position at;
  Members members;
};

// The snapshot in the engine.
struct Manifest {
  Checkpoint checkpoint;
  std::uint64_t epoch = 0;  // of the leader that uploaded it
  std::uint64_t size = 0;   // 0: the log begins at a snapshot that is not uploaded yet
  std::uint64_t checksum = 0;
};

// No two values of `leader` are equal, so a comparison with it fences.
struct Leader {
  std::uint64_t member = 0, epoch = 0, run = 0;
  LeaseId lease = 0;
  bool operator==(const Leader&) const = default;
};

// The successor that the leader of `epoch` wants.
struct Successor {
  std::uint64_t member = 0, epoch = 0;
};

// The run that holds the lease of a member.
struct Holder {
  std::uint64_t boot = 0;
  std::uint64_t run = 0;  // random, because two copies of a folder can have the same boot number
  LeaseId lease = 0;
  std::uint64_t seconds = 0;  // of the lease
  std::uint64_t misses = 0;   // the epoch whose leader does not reply to this member; 0 = none
  bool operator==(const Holder&) const = default;
};

// A message between two nodes. Each one that is no reply gets a reply.
struct Note {
  std::uint64_t cluster = 0;
  bool isReply = false;
  std::uint64_t applied = 0;
  std::uint64_t needs = 0;  // the sender can only go on from a snapshot at this index or later
  bool full = false;        // the engine refuses the sender's writes for lack of space
};

}  // namespace clusterkit::etcd
