// How the values of Consul's clients are read, and their index kept (cluster/consul/consul_value.hpp).
#pragma once

#include <string>
#include <string_view>

#include "cluster/model/state.hpp"

namespace clusterkit {

// The last change of this key; without a value, of any key.
LogIndex changedAt(const ClusterState& state, const ConsulValue* value);

// The last change of all keys that begin with `prefix`. An object looks at later and later states: it costs what has
// changed since its last look.
class TreeIndex {
 public:
  explicit TreeIndex(std::string prefix) : prefix_(std::move(prefix)) {}
  LogIndex at(const ClusterState& state);
  // Whether at() has to look at every key below the prefix.
  bool needsScan(const ClusterState& state) const;

 private:
  std::string prefix_;
  LogIndex seen_, found_;
  bool looked_ = false;
};

// What tells whether anything below this key has changed. Only from what is replicated, so that apply can compare it.
struct TreeStamp {
  LogIndex lastChange;
  std::uint64_t values = 0;
  friend bool operator==(const TreeStamp&, const TreeStamp&) = default;
};
TreeStamp treeStamp(const ClusterState& state, std::string_view prefix);

// `deleted`: the value is gone.
enum class Touch : std::uint8_t { Changed, Deleted };
void noteChange(ConsulIndex& index, std::string_view key, LogIndex at, Touch touch);
// The values were read from a snapshot.
void countConsulAsChanged(ClusterState& state);

}  // namespace clusterkit
