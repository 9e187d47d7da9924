// Applies transactions to the key-value store of Consul's API.
#include <span>

#include "cluster/apply/apply_locks.hpp"
#include "cluster/codec/collections.hpp"
#include "cluster/model/consul_values.hpp"

namespace clusterkit {
namespace {

// From this level on, a write that changes nothing keeps the value's index, so that no watcher wakes.
constexpr FeatureLevel kKeptIndexLevel = 2;

using Kind = ConsulChange::Kind;
using Refusal = std::optional<Outcome>;

constexpr std::size_t kMaxNotedDeletions = 10'000;
constexpr std::uint64_t kKeysScannedPerWorkUnit = 32;

Refusal otherIndex(const ConsulChange& change, LogIndex present) {
  if (!change.expected || *change.expected == present.value) return std::nullopt;
  return refused(OutcomeCode::VersionConflict, "key \"" + change.key + "\" has the index " +
                                                   std::to_string(present.value) + ", not " +
                                                   std::to_string(*change.expected));
}

bool changesNothing(const ClusterState& state, const ConsulValue& present, const ConsulChange& change) {
  const bool keepsHolder = change.kind == Kind::Set ||
                           (change.kind == Kind::Lock && state.findLock(LockSpace::Consul, change.key));
  return state.level >= kKeptIndexLevel && keepsHolder && present.flags == change.flags &&
         std::string_view(present.bytes) == std::string_view(change.bytes);
}

Refusal write(ApplyStep& step, const ConsulChange& change) {
  ClusterState& state = step.state;
  if (change.bytes.size() > kMaxConsulValueBytes)
    return refused(OutcomeCode::ValueTooLarge, "a value may have 524288 bytes");
  const auto* present = state.consulValues.findEntry(change.key);
  if (present && changesNothing(state, present->value, change)) return std::nullopt;
  const std::uint64_t weight = valueWeight(change.key, change.bytes);
  if (auto refusal = overQuota(state, present ? present->weight : 0, weight)) return refusal;
  ConsulValue value = present ? present->value : ConsulValue{};
  value.bytes = change.bytes;
  value.flags = change.flags;
  if (!present) value.createdAt = step.index;
  if (change.kind == Kind::Lock && !state.findLock(LockSpace::Consul, change.key)) ++value.timesLocked;
  value.changedAt = step.index;
  put(state.consulValues, step.seed(), change.key, std::move(value));
  noteChange(state, change.key, step.index, Touch::Changed);
  return std::nullopt;
}

Refusal lock(ApplyStep& step, const ConsulChange& change) {
  if (auto refusal = whyNotAcquire(step.state, LockSpace::Consul, change.key, change.session)) return refusal;
  if (auto refusal = write(step, change)) return refusal;
  acquire(step, LockSpace::Consul, change.key, change.session);
  return std::nullopt;
}

Refusal unlock(ApplyStep& step, const ConsulChange& change) {
  if (auto refusal = whyNotRelease(step.state, LockSpace::Consul, change.key, change.session)) return refusal;
  if (auto refusal = write(step, change)) return refusal;
  release(step, LockSpace::Consul, change.key);
  return std::nullopt;
}

Refusal check(const ApplyStep& step, const ConsulChange& change, LogIndex present) {
  if (auto refusal = otherIndex(change, present)) return refusal;
  if (change.session.empty()) return std::nullopt;
  return whyNotRelease(step.state, LockSpace::Consul, change.key, change.session);
}

// The index of changes would forget these deletions anyway. Noting each would take most of the time.
void eraseWithoutIndex(ApplyStep& step, std::span<const std::string> keys) {
  for (const std::string& key : keys) {
    step.state.consulValues.erase(key);
    revoke(step, LockSpace::Consul, key);
  }
  step.state.consulIndex.recent = PersistentMap<std::string>(step.seed());
  countConsulAsChanged(step.state);
}

void eraseTree(ApplyStep& step, std::string_view prefix) {
  std::vector<std::string> keys;
  for (auto at = step.state.consulValues.from(prefix); at && at->key.starts_with(prefix); ++at) {
    step.spend(2);
    keys.push_back(at->key);
  }
  // The last key is always noted, so that the prefix keeps the index of its deletion.
  const std::size_t unnoted = keys.size() > kMaxNotedDeletions ? keys.size() - 1 : 0;
  if (unnoted > 0) eraseWithoutIndex(step, std::span(keys).first(unnoted));
  for (const std::string& key : std::span(keys).subspan(unnoted)) eraseConsulValue(step, key);
}

Refusal makeChange(ApplyStep& step, const ConsulChange& change) {
  step.spend(2);
  if (change.kind == Kind::DeleteTree) {
    eraseTree(step, change.key);
    return std::nullopt;
  }
  if (change.kind == Kind::CheckTree) {
    const TreeStamp expected{LogIndex(change.expected.value_or(0)), change.flags};
    const TreeStamp found = treeStamp(step.state, change.key);
    step.spend(found.values / kKeysScannedPerWorkUnit);
    if (found == expected) return std::nullopt;
    return refused(OutcomeCode::VersionConflict, "keys below \"" + change.key + "\" have changed meanwhile");
  }
  if (auto refusal = badKey(change.key)) return refusal;
  const ConsulValue* present = step.state.consulValues.find(change.key);
  const LogIndex index = present ? present->changedAt : LogIndex();
  if (change.kind == Kind::Check) return check(step, change, index);
  if (change.kind == Kind::Delete && !present) return std::nullopt;
  if (auto refusal = otherIndex(change, index)) return refusal;
  if (change.kind == Kind::Lock) return lock(step, change);
  if (change.kind == Kind::Unlock) return unlock(step, change);
  if (change.kind == Kind::Set) return write(step, change);
  eraseConsulValue(step, change.key);
  return std::nullopt;
}

}  // namespace

void eraseConsulValue(ApplyStep& step, const std::string& key) {
  step.state.consulValues.erase(key);
  noteChange(step.state, key, step.index, Touch::Deleted);
  revoke(step, LockSpace::Consul, key);
}

void touchConsulValue(ApplyStep& step, const std::string& key) {
  const ConsulValue* present = step.state.consulValues.find(key);
  if (!present || present->changedAt == step.index) return;
  ConsulValue value = *present;
  value.changedAt = step.index;
  put(step.state.consulValues, step.seed(), key, std::move(value));
  noteChange(step.state, key, step.index, Touch::Changed);
}

Outcome applyToCopy(ClusterState& copy, LogIndex index, const ConsulChange& change) {
  std::vector<EventBody> discardedEvents;
  ApplyStep step{copy, index, copy.appliedTerm, copy.lastStamp, discardedEvents};
  return makeChange(step, change).value_or(Outcome{});
}

Outcome applyBody(ApplyStep& step, const ChangeConsulValues& command) {
  const std::size_t count = command.changes.size();
  if (count == 0 || count > kMaxConsulChanges)
    return refused(OutcomeCode::InvalidArgument, "a transaction has 1 to 128 operations");
  // A single change needs no savepoint, because it is validated before it changes anything.
  const auto start = count > 1 ? std::make_optional<Savepoint>(step) : std::nullopt;
  for (std::size_t i = 0; i < count; ++i) {
    Refusal refusal = makeChange(step, command.changes[i]);
    if (!refusal) continue;
    if (start) start->rollBack(step);
    refusal->version = i;
    return *std::move(refusal);
  }
  return {};
}

}  // namespace clusterkit
