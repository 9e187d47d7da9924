// Applies transactions to the key-value store.
#include <algorithm>
#include <set>

#include "base/text.hpp"
#include "base/utf8.hpp"
#include "cluster/apply/apply_locks.hpp"

namespace clusterkit {
namespace {

using Kind = ValueOperation::Kind;
using Refusal = std::optional<Outcome>;

Refusal within(Refusal refusal, std::string_view part, std::size_t place) {
  if (refusal) refusal->message = std::string(part) + " " + std::to_string(place) + ": " + refusal->message;
  return refusal;
}

Refusal badOperation(const ValueOperation& operation) {
  if (operation.kind != Kind::DeletePrefix) return badValue(operation.key, operation.bytes, operation.ttl);
  if (operation.key.size() <= kMaxKeyBytes && isUtf8(operation.key)) return std::nullopt;
  return refused(OutcomeCode::InvalidArgument, "a prefix must be UTF-8 of at most 512 bytes");
}

std::size_t bytesIn(const ChangeValues& command) {
  std::size_t bytes = 0;
  for (const ValueCondition& condition : command.conditions)
    bytes +=
        condition.fence ? condition.fence->group.size() + condition.fence->name.size() : condition.key.size();
  for (const ValueOperation& operation : command.operations)
    bytes += operation.key.size() + operation.bytes.size();
  return bytes;
}

Refusal unmet(const ClusterState& state, const ValueCondition& condition) {
  if (condition.fence) return fenced(state, condition.fence);
  const StoredValue* value = state.findValue(condition.key);
  const std::uint64_t present = value ? value->version : 0;
  if (condition.version ? *condition.version == present : value != nullptr) return std::nullopt;
  const std::string found = value ? " has version " + std::to_string(present) : " does not exist";
  const std::string expected = !condition.version ? ""
                               : *condition.version == 0
                                   ? ", and must not exist"
                                   : ", expected version " + std::to_string(*condition.version);
  return refused(OutcomeCode::VersionConflict, inQuotes(condition.key) + found + expected, present);
}

// Runs operations, and counts what they read and delete.
class Operations {
 public:
  Operations(ApplyStep& step, const std::vector<ValueCondition>& met) : step_(step), met_(met) {}

  Refusal run(const ValueOperation& operation, OperationResult& result) {
    switch (operation.kind) {
      case Kind::Put:
        storeValue(step_, operation.key, operation.bytes, operation.ttl);
        result.version = step_.index.value;
        return std::nullopt;
      case Kind::Delete:
        return step_.state.findValue(operation.key) ? erase({operation.key}, result) : std::nullopt;
      case Kind::DeletePrefix: return erase(keysBelow(operation), result);
      case Kind::Get: return read(operation.key, result);
    }
    return std::nullopt;
  }

 private:
  // Returns at most one key more than may still be deleted, however many match.
  std::vector<std::string> keysBelow(const ValueOperation& operation) const {
    std::uint64_t most = kMaxDeletedAtOnce - deleted_ + 1;
    if (operation.limit > 0) most = std::min(most, operation.limit);
    std::vector<std::string> keys;
    for (auto at = step_.state.values.from(operation.key);
         at && at->key.starts_with(operation.key) && keys.size() < most; ++at)
      keys.push_back(at->key);
    return keys;
  }

  bool holdsLockOf(const std::string& key) const {
    return std::ranges::any_of(met_, [&key](const ValueCondition& met) { return isFenceOf(met.fence, key); });
  }

  Refusal erase(const std::vector<std::string>& keys, OperationResult& result) {
    deleted_ += keys.size();
    if (deleted_ > kMaxDeletedAtOnce)
      return refused(OutcomeCode::TooLarge,
                     "one request may delete 5000 values; delete more in parts, with DELETE "
                     "/v1/kv?prefix=PREFIX&limit=5000");
    for (const std::string& key : keys)
      eraseValue(step_, key, holdsLockOf(key) ? ValueEnd::DeletedByHolder : ValueEnd::Deleted);
    result.deleted = keys.size();
    return std::nullopt;
  }

  Refusal read(const std::string& key, OperationResult& result) {
    const StoredValue* value = step_.state.findValue(key);
    if (value == nullptr) return std::nullopt;
    read_ += value->bytes.size();
    if (read_ > kMaxReadBytes) return refused(OutcomeCode::TooLarge, "a transaction may read 4194304 bytes");
    result.version = value->version;
    result.bytes = value->bytes;
    return std::nullopt;
  }

  ApplyStep& step_;
  const std::vector<ValueCondition>& met_;
  std::size_t deleted_ = 0, read_ = 0;
};

// Keeps only the net change of each key as an event, because nobody sees the states between two operations.
// So a key and a version identify one value, as with single writes.
void keepLastChanges(ApplyStep& step, const Savepoint& start) {
  std::set<std::string, std::less<>> seen;
  std::vector<EventBody> kept;
  while (step.events.size() > start.told) {
    const auto* change = std::get_if<ValueChange>(&step.events.back());
    const bool isNews =
        change == nullptr || (seen.insert(change->key).second &&
                              (change->kind == ValueChange::Kind::Set || start.state.findValue(change->key)));
    if (isNews) kept.push_back(std::move(step.events.back()));
    step.events.pop_back();
  }
  std::move(kept.rbegin(), kept.rend(), std::back_inserter(step.events));
}

}  // namespace

std::optional<Outcome> badTransaction(const ChangeValues& command) {
  const auto& [conditions, operations] = command;
  if (conditions.size() > kMaxConditions || operations.size() > kMaxOperations)
    return refused(OutcomeCode::InvalidArgument, "a transaction may have 128 conditions and 128 operations");
  if (conditions.empty() && operations.empty())
    return refused(OutcomeCode::InvalidArgument, "a transaction must have a condition or an operation");
  for (std::size_t i = 0; i < conditions.size(); ++i)
    if (auto bad = conditions[i].fence ? std::nullopt : badKey(conditions[i].key))
      return within(std::move(bad), "condition", i);
  for (std::size_t i = 0; i < operations.size(); ++i)
    if (auto bad = badOperation(operations[i])) return within(std::move(bad), "operation", i);
  const std::size_t bytes = bytesIn(command);
  if (bytes <= kMaxTransactionBytes) return std::nullopt;
  return refused(
      OutcomeCode::TooLarge,
      "the keys and values of a transaction may have 2097152 bytes, these have " + std::to_string(bytes));
}

Outcome applyBody(ApplyStep& step, const ChangeValues& command) {
  if (auto bad = badTransaction(command)) return *std::move(bad);
  for (std::size_t i = 0; i < command.conditions.size(); ++i) {
    Refusal refusal = within(unmet(step.state, command.conditions[i]), "condition", i);
    if (!refusal) continue;
    refusal->condition = static_cast<std::uint32_t>(i);
    return *std::move(refusal);
  }
  const Savepoint start(step);
  Outcome outcome;
  outcome.version = step.index.value;
  Operations operations(step, command.conditions);
  Refusal refusal;
  for (std::size_t i = 0; i < command.operations.size() && !refusal; ++i)
    refusal = operations.run(command.operations[i], outcome.results.emplace_back());
  if (!refusal) refusal = overQuota(start.state, start.state.valueBytes(), step.state.valueBytes());
  if (refusal) {
    start.rollBack(step);
    return *std::move(refusal);
  }
  if (command.operations.size() > 1) keepLastChanges(step, start);
  return outcome;
}

}  // namespace clusterkit
