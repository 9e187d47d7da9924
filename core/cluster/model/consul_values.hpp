// Computes and maintains the indexes that Consul's clients see for values (cluster/consul/consul_value.hpp).
#pragma once

#include <string>
#include <string_view>

#include "cluster/model/state.hpp"

namespace clusterkit {

// Returns the index of the last change of `value`. If `value` is null, returns that of the last change of any
// key.
LogIndex changedAt(const ClusterState& state, const ConsulValue* value);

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
// Records in `index` that `key` was changed or deleted at `at`.
void noteChange(ConsulIndex& index, std::string_view key, LogIndex at, Touch touch);
// Makes every value count as changed at the applied index. Call it after reading the values from a snapshot.
void countConsulAsChanged(ClusterState& state);

}  // namespace clusterkit
