// The state of one simulated server, which outlives the runs of its node.
#pragma once

#include <map>
#include <set>

#include "simulation/cluster.hpp"

namespace clusterkit::sim {

inline constexpr const char* kServiceName = "kv";

// Each write has a key of its own, so merging is the union of two sets.
using WrittenKeys = std::set<std::uint64_t>;
// The keys that servers start with are above this one, and those of clients below it.
inline constexpr std::uint64_t kPriorKeys = std::uint64_t{1} << 32;

struct Server {
  bool responds() const { return runs && !frozen; }
  // Raises the partition's fence to a map epoch. Returns false if it is higher already.
  bool fence(PartitionId partition, Epoch epoch) {
    fences[partition] = std::max(fences[partition], epoch);
    return fences[partition] == epoch;
  }

  std::map<PartitionId, WrittenKeys> data;
  std::map<PartitionId, WrittenKeys> prior;  // These keys are from before the cluster, and not adopted yet.
  std::map<PartitionId, Epoch> fences;       // They are lost with the data.
  bool runs = false, frozen = false;
  bool wiped = false;  // It has lost its data, and has not started again.
  LogIndex wipeAnnouncedAt;
  StoredData announces = StoredData::Incomplete;
  bool inMaintenance = false;
  std::uint64_t starts = 0;
  std::uint64_t boot = 0;  // This run of its node has the sink.
  SinkCursor cursor;
  std::set<PartitionId> calls;  // A hook is running for these.
  std::map<PartitionId, Epoch> openedAt;
};

using ServerMap = std::map<MemberId, Server>;

}  // namespace clusterkit::sim
