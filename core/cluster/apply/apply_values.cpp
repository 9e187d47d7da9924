// Small replicated values: compare-and-set by version, fenced, within a quota.
#include "base/text.hpp"
#include "base/utf8.hpp"
#include "cluster/apply/apply_locks.hpp"
#include "cluster/codec/collections.hpp"

namespace clusterkit {
namespace {

std::optional<Outcome> conflict(const std::optional<std::uint64_t>& expected, std::uint64_t present) {
  if (!expected || *expected == present) return std::nullopt;
  return refused(
      OutcomeCode::VersionConflict,
      "expected version " + std::to_string(*expected) + ", the value has " + std::to_string(present),
      present);
}

std::optional<Outcome> fenced(const ClusterState& state, const std::optional<Fence>& fence) {
  if (!fence) return std::nullopt;
  const std::string number = std::to_string(fence->number.value);
  if (fence->group.empty()) {
    const LockRecord* lock = state.findLock(LockSpace::Values, fence->name);
    if (lock != nullptr && lock->index == fence->number) return std::nullopt;
    return refused(OutcomeCode::Fenced,
                   "the lock " + inQuotes(fence->name) + " is not held with index " + number);
  }
  if (state.findGrant(fence->group, fence->name, fence->number) != nullptr) return std::nullopt;
  return refused(OutcomeCode::Fenced, inQuotes(fence->name) + " of group " + inQuotes(fence->group) +
                                          " is not held with epoch " + number);
}

Outcome written(std::uint64_t version) {
  Outcome outcome;
  outcome.version = version;
  return outcome;
}

}  // namespace

std::optional<Outcome> badKey(std::string_view key) {
  if (key.empty() || key.size() > kMaxKeyBytes) {
    return refused(OutcomeCode::InvalidArgument,
                   "a key must have 1 to 512 bytes, this one has " + std::to_string(key.size()));
  }
  if (!isUtf8(key)) return refused(OutcomeCode::InvalidArgument, "a key must be UTF-8");
  return std::nullopt;
}

// One that does not grow is always welcome, or a full store could not be made smaller.
std::optional<Outcome> overQuota(const ClusterState& state, std::uint64_t before, std::uint64_t weight) {
  const std::uint64_t all = state.values.weight() + state.consulValues.weight();
  if (weight <= before || all - before + weight <= state.facts->valueQuotaBytes) return std::nullopt;
  return refused(OutcomeCode::QuotaExceeded, "all values together may take " +
                                                 std::to_string(state.facts->valueQuotaBytes) + " bytes, " +
                                                 std::to_string(all) + " are in use");
}

void eraseValue(ApplyStep& step, const std::string& key) {
  step.state.values.erase(key);
  step.emit(ValueChange{key, step.index.value, 0, ValueChange::Kind::Deleted});
  release(step, LockSpace::Values, key);
}

Outcome applyBody(ApplyStep& step, const SetValue& command) {
  ClusterState& state = step.state;
  if (auto bad = badKey(command.key)) return *std::move(bad);
  if (command.bytes->size() > kMaxValueBytes) {
    return refused(OutcomeCode::ValueTooLarge,
                   "a value may have 1048576 bytes, this one has " + std::to_string(command.bytes->size()));
  }
  if (auto refusal = fenced(state, command.fence)) return *std::move(refusal);
  const auto* present = state.values.findEntry(command.key);
  const std::uint64_t presentVersion = present ? present->value.version : 0;
  if (auto other = conflict(command.expectedVersion, presentVersion)) return *std::move(other);
  const std::uint64_t before = present ? present->weight : 0;
  const std::uint64_t weight = valueWeight(command.key, *command.bytes);
  if (auto refusal = overQuota(state, before, weight)) {
    refusal->version = presentVersion;
    return *std::move(refusal);
  }
  const std::uint64_t version = step.index.value;
  put(state.values, step.seed(), command.key, {command.bytes, version});
  step.emit(ValueChange{command.key, version, command.bytes->size(), ValueChange::Kind::Set});
  return written(version);
}

Outcome applyBody(ApplyStep& step, const DeleteValue& command) {
  ClusterState& state = step.state;
  if (auto bad = badKey(command.key)) return *std::move(bad);
  if (auto refusal = fenced(state, command.fence)) return *std::move(refusal);
  const StoredValue* present = state.values.find(command.key);
  const std::uint64_t presentVersion = present ? present->version : 0;
  if (auto other = conflict(command.expectedVersion, presentVersion)) return *std::move(other);
  if (!present) return refused(OutcomeCode::NotFound, "there is no value under this key");
  eraseValue(step, command.key);
  return written(step.index.value);
}

}  // namespace clusterkit
