#include "cluster/model/consul_values.hpp"

#include <algorithm>

#include "cluster/fields/big_endian_key.hpp"

namespace clusterkit {
namespace {

constexpr std::size_t kMaxDeleted = 10'000, kMaxRecent = 1000;

std::string changeKey(LogIndex at, std::string_view key) { return std::string(BigEndianKey(at)).append(key); }
LogIndex indexOf(std::string_view changeKey) { return LogIndex(BigEndianKey::read(changeKey.substr(0, 8))); }

// Finds the last change by scanning every key with the prefix.
LogIndex lastChangeBelow(const ClusterState& state, std::string_view prefix) {
  LogIndex last = treeStamp(state, prefix).lastChange;
  const ConsulIndex& index = state.consulIndex;
  for (auto at = index.deletedAt.from(prefix); at && at->key.starts_with(prefix); ++at)
    last = std::max(last, at->value);
  if (!last) return index.changedAt;  // An empty tree is treated like a missing key.
  return std::max(last, index.forgottenAt);
}

}  // namespace

LogIndex changedAt(const ClusterState& state, const ConsulValue* value) {
  return value != nullptr ? value->changedAt : state.consulIndex.changedAt;
}

TreeStamp treeStamp(const ClusterState& state, std::string_view prefix) {
  TreeStamp stamp;
  for (auto at = state.consulValues.from(prefix); at && at->key.starts_with(prefix); ++at) {
    stamp.lastChange = std::max(stamp.lastChange, at->value.changedAt);
    ++stamp.values;
  }
  return stamp;
}

bool TreeIndex::needsScan(const ClusterState& state) const {
  return !looked_ || seen_ < state.consulIndex.recentSince || state.appliedIndex < seen_;
}

LogIndex TreeIndex::at(const ClusterState& state) {
  const ConsulIndex& index = state.consulIndex;
  if (needsScan(state)) {
    found_ = lastChangeBelow(state, prefix_);
  } else {
    for (auto at = index.recent.from(BigEndianKey(seen_.value + 1)); at; ++at)
      if (at->value.starts_with(prefix_)) found_ = indexOf(at->key);
  }
  looked_ = true;
  seen_ = state.appliedIndex;
  return found_;
}

// Old deletions are forgotten all at once. Each time that happens, every blocking query wakes once without a
// change.
void noteChange(ConsulIndex& index, std::string_view key, LogIndex at, Touch touch) {
  if (touch == Touch::Changed) {
    index.deletedAt.erase(key);
  } else {
    if (index.deletedAt.size() >= kMaxDeleted) {
      index.forgottenAt = index.changedAt;
      index.deletedAt = PersistentMap<LogIndex>();
    }
    index.deletedAt.set(key, at, 0);
  }
  index.recent.set(changeKey(at, key), std::string(key), 0);
  while (index.recent.size() > kMaxRecent) {
    const std::string oldest = index.recent.first()->key;
    index.recentSince = indexOf(oldest);
    index.recent.erase(oldest);
  }
  index.changedAt = at;
}

void countConsulAsChanged(ClusterState& state) {
  ConsulIndex& index = state.consulIndex;
  index.forgottenAt = index.recentSince = index.changedAt = state.appliedIndex;
}

}  // namespace clusterkit
