// Whether the writes and linearizable reads of one node complete, and what they wait for. These are plain
// values.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "clusterkit/types.hpp"

namespace clusterkit {

enum class WaitCause : std::uint8_t {
  Disk,       // The disk of `node` is slow or hangs.
  FullDisk,   // The disk of `node` is full.
  Link,       // `node` does not respond, and has not reported a problem with its disk.
  Leader,     // No leader is known.
  Engine,     // Requests wait for the outside engine of the consensus.
  CatchUp,    // This node is receiving a snapshot, or has committed entries left to apply.
  NodeLoop,   // The node loop is blocked, or the process was paused.
  Consensus,  // Requests wait for the consensus plugin, for a reason that the host cannot see.
};
// Returns the stable name for JSON, metrics and the log, such as "full_disk".
std::string_view wordOf(WaitCause cause);

struct Wait {
  WaitCause cause = WaitCause::Consensus;
  MemberId node = {};  // It is 0 unless the cause is a disk or a link.
  friend bool operator==(const Wait&, const Wait&) = default;
};

// Requests of at least one kind have stopped completing.
struct Stall {
  bool writes = false, reads = false;
  std::vector<Wait> waits = {};  // The list is never empty.

  // Returns false if only writes wait, and for space on a disk. Reads, watches and leases continue then.
  bool stopsServing() const;
  friend bool operator==(const Stall&, const Stall&) = default;
};

struct ServingStatus {
  // A linearizable read has completed since the node last lost its leader or was paused.
  bool caughtUp = false;
  std::optional<Stall> stall;
  // How long a write to this node's disk has taken. It is zero unless the disk is persistently slow or hangs.
  Duration diskDelay{};

  bool isStalled() const { return stall && stall->stopsServing(); }
  friend bool operator==(const ServingStatus&, const ServingStatus&) = default;
};

// StallNames holds the names that a description uses.
struct StallNames {
  MemberId self, leader;
  std::function<std::string(MemberId)> nodeId;  // An empty result leaves the node unnamed.
  std::string engine = {};
};
// Returns a text such as "writes wait for the disk of node n2 and the link from the leader to node n3".
std::string describeStall(const Stall& stall, const StallNames& names);
// Returns a text such as "the disk of node n2 is slow or hangs: a write has taken 1.5 s", where `owner` is
// "node n2".
std::string describeSlowDisk(std::string_view owner, Duration delay);

}  // namespace clusterkit
