#include "cluster/model/consul_values.hpp"

#include <algorithm>

#include "cluster/fields/big_endian_key.hpp"

namespace clusterkit {
namespace {

constexpr std::size_t kMaxDeleted = 10'000, kMaxRecent = 1000;
// All deleted keys are in one record of a snapshot. The state hash depends on this limit and on kMaxDeleted,
// so changing either needs a new feature level.
constexpr std::uint64_t kMaxDeletedKeyBytes = 1024 * 1024;

std::string changeKey(LogIndex at, std::string_view key) { return std::string(BigEndianKey(at)).append(key); }
LogIndex indexOf(std::string_view changeKey) { return LogIndex(BigEndianKey::read(changeKey.substr(0, 8))); }

// Finds the last change by scanning every key with the prefix.
LogIndex lastChangeBelow(const ClusterState& state, std::string_view prefix) {
  LogIndex last = treeStamp(state, prefix).lastChange;
  const ConsulIndex& index = state.consulIndex;
  for (auto at = index.deletedAt.from(prefix); at && at->key.starts_with(prefix); ++at)
    last = std::max(last, at->value);
  if (!last && state.level < kConsulIndexLevel) return index.changedAt;
  return last;
}

void forgetDeletions(ClusterState& state) {
  ConsulIndex& index = state.consulIndex;
  index.forgottenAt = index.changedAt;
  index.deletedAt = PersistentMap<LogIndex>(state.facts->seed);
}

}  // namespace

LogIndex keyIndex(const ClusterState& state, std::string_view key) {
  if (const ConsulValue* value = state.consulValues.find(key)) return value->changedAt;
  const ConsulIndex& index = state.consulIndex;
  if (state.level < kConsulIndexLevel) return index.changedAt;
  const LogIndex* deleted = index.deletedAt.find(key);
  return deleted != nullptr ? *deleted : index.forgottenAt;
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
  return std::max(found_, index.forgottenAt);
}

// Old deletions are forgotten all at once. Each time that happens, every blocking query for a prefix or a
// missing key wakes once without a change.
void noteChange(ClusterState& state, std::string_view key, LogIndex at, Touch touch) {
  ConsulIndex& index = state.consulIndex;
  if (touch == Touch::Changed) {
    index.deletedAt.erase(key);
  } else {
    if (index.deletedAt.size() >= kMaxDeleted || index.deletedAt.weight() + key.size() > kMaxDeletedKeyBytes)
      forgetDeletions(state);
    addDeletion(index, key, at);
  }
  index.recent.set(changeKey(at, key), std::string(key), 0);
  while (index.recent.size() > kMaxRecent) {
    const std::string oldest = index.recent.first()->key;
    index.recentSince = indexOf(oldest);
    index.recent.erase(oldest);
  }
  index.changedAt = at;
}

void addDeletion(ConsulIndex& index, std::string_view key, LogIndex at) {
  index.deletedAt.set(key, at, at.value, key.size());
}

void countConsulAsChanged(ClusterState& state) {
  ConsulIndex& index = state.consulIndex;
  index.recentSince = index.changedAt = state.appliedIndex;
  forgetDeletions(state);
}

}  // namespace clusterkit
