// Computes and maintains the indexes that Consul's clients see for values (cluster/consul/consul_value.hpp).
#pragma once

#include <string>
#include <string_view>

#include "cluster/model/state.hpp"

namespace clusterkit {

// From this level on, the indexes of deletions are replicated: snapshots have them, and the state hash covers
// them. All nodes then report the same index for a key or a prefix, also after a restart.
inline constexpr FeatureLevel kConsulIndexLevel = 7;

// Returns the index of the last change of `key`, which may be its deletion. Below kConsulIndexLevel, a
// missing key has the index of the last change of any key.
LogIndex keyIndex(const ClusterState& state, std::string_view key);

// TreeIndex tracks the last change of any key that begins with a prefix. Pass it successive states: each call
// then costs time in proportion to the changes since the previous call. It is not thread-safe.
class TreeIndex {
 public:
  explicit TreeIndex(std::string prefix) : prefix_(std::move(prefix)) {}
  // Returns the index of the last change under the prefix, including deletions.
  LogIndex at(const ClusterState& state);
  // Returns whether at() would have to scan every key with the prefix.
  bool needsScan(const ClusterState& state) const;

 private:
  std::string prefix_;
  LogIndex seen_, found_;
  bool looked_ = false;
};

// A TreeStamp changes whenever a key under its prefix changes. It depends only on replicated data, so apply
// can compare it.
struct TreeStamp {
  LogIndex lastChange;
  std::uint64_t values = 0;
  friend bool operator==(const TreeStamp&, const TreeStamp&) = default;
};
TreeStamp treeStamp(const ClusterState& state, std::string_view prefix);

enum class Touch : std::uint8_t { Changed, Deleted };
// Records that `key` was changed or deleted at `at`.
void noteChange(ClusterState& state, std::string_view key, LogIndex at, Touch touch);
// Adds a deletion without enforcing the limits. The snapshot reader uses it.
void addDeletion(ConsulIndex& index, std::string_view key, LogIndex at);
// Gives every prefix and every missing key the applied index. Call it when deletions may be unknown.
void countConsulAsChanged(ClusterState& state);

}  // namespace clusterkit
