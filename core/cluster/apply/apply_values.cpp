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

Outcome written(std::uint64_t version) {
  Outcome outcome;
  outcome.version = version;
  return outcome;
}

}  // namespace

std::optional<Outcome> fenced(const ClusterState& state, const std::optional<Fence>& fence) {
  if (!fence) return std::nullopt;
  const std::string number = std::to_string(fence->number.value);
  if (fence->group.empty()) {
    const LockRecord* lock = state.findLock(LockSpace::Values, fence->name);
    if (lock != nullptr && lock->index == fence->number) return std::nullopt;
    return refused(OutcomeCode::Fenced,
                   "the lock " + inQuotes(fence->name) + " is not held with index " + number);
  }
  if (state.passesFence(fence->group, fence->name, fence->number)) return std::nullopt;
  return refused(OutcomeCode::Fenced, inQuotes(fence->name) + " of group " + inQuotes(fence->group) +
                                          " is not held with epoch " + number);
}

std::optional<Outcome> badKey(std::string_view key) {
  if (key.empty() || key.size() > kMaxKeyBytes) {
    return refused(OutcomeCode::InvalidArgument,
                   "a key must have 1 to 512 bytes, this one has " + std::to_string(key.size()));
  }
  if (!isUtf8(key)) return refused(OutcomeCode::InvalidArgument, "a key must be UTF-8");
  return std::nullopt;
}

std::optional<Outcome> badValue(std::string_view key, std::string_view bytes, Duration ttl) {
  if (auto bad = badKey(key)) return bad;
  if (bytes.size() > kMaxValueBytes) {
    return refused(OutcomeCode::ValueTooLarge,
                   "a value may have 1048576 bytes, this one has " + std::to_string(bytes.size()));
  }
  if (ttl == Duration{} || isValueTtl(ttl)) return std::nullopt;
  return refused(OutcomeCode::InvalidArgument, "the ttl of a value must be from 1ms to 8760h");
}

// One that does not grow is always welcome, or a full store could not be made smaller.
std::optional<Outcome> overQuota(const ClusterState& state, std::uint64_t before, std::uint64_t weight) {
  const std::uint64_t all = state.valueBytes();
  if (weight <= before || all - before + weight <= state.facts->valueQuotaBytes) return std::nullopt;
  return refused(OutcomeCode::QuotaExceeded, "all values together may take " +
                                                 std::to_string(state.facts->valueQuotaBytes) + " bytes, " +
                                                 std::to_string(all) + " are in use");
}

void storeValue(ApplyStep& step, const std::string& key, const SharedText& bytes, Duration ttl) {
  const std::uint64_t version = step.index.value;
  put(step.state.values, step.seed(), key, {bytes, version});
  if (ttl > Duration{})
    put(step.state.valueTtls, step.seed(), key, {ttl});
  else
    step.state.valueTtls.erase(key);
  step.emit(ValueChange{key, version, bytes.size(), ValueChange::Kind::Set, false, bytes.pointer()});
}

void eraseValue(ApplyStep& step, const std::string& key, ValueEnd end) {
  step.state.values.erase(key);
  step.state.valueTtls.erase(key);
  step.emit(ValueChange{key, step.index.value, 0, ValueChange::Kind::Deleted, end == ValueEnd::Expired});
  if (end == ValueEnd::DeletedByHolder)
    release(step, LockSpace::Values, key);
  else
    revoke(step, LockSpace::Values, key);
}

Outcome applyBody(ApplyStep& step, const SetValue& command) {
  ClusterState& state = step.state;
  if (auto bad = badValue(command.key, command.bytes, command.ttl)) return *std::move(bad);
  if (auto refusal = fenced(state, command.fence)) return *std::move(refusal);
  const auto* present = state.values.findEntry(command.key);
  const std::uint64_t presentVersion = present ? present->value.version : 0;
  if (auto other = conflict(command.expectedVersion, presentVersion)) return *std::move(other);
  std::uint64_t before = present ? present->weight : 0;
  std::uint64_t weight = valueWeight(command.key, *command.bytes);
  if (state.valueTtls.find(command.key)) before += ttlWeight(command.key);
  if (command.ttl > Duration{}) weight += ttlWeight(command.key);
  if (auto refusal = overQuota(state, before, weight)) {
    refusal->version = presentVersion;
    return *std::move(refusal);
  }
  storeValue(step, command.key, command.bytes, command.ttl);
  return written(step.index.value);
}

Outcome applyBody(ApplyStep& step, const DeleteValue& command) {
  ClusterState& state = step.state;
  if (auto bad = badKey(command.key)) return *std::move(bad);
  if (auto refusal = fenced(state, command.fence)) return *std::move(refusal);
  const StoredValue* present = state.values.find(command.key);
  const std::uint64_t presentVersion = present ? present->version : 0;
  if (auto other = conflict(command.expectedVersion, presentVersion)) return *std::move(other);
  if (!present) return refused(OutcomeCode::NotFound, "there is no value under this key");
  eraseValue(step, command.key,
             isFenceOf(command.fence, command.key) ? ValueEnd::DeletedByHolder : ValueEnd::Deleted);
  return written(step.index.value);
}

}  // namespace clusterkit
