#include "simulation/invariants/serializability.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace clusterkit::sim {
namespace {

using PlainValues = std::map<std::string, std::pair<std::uint64_t, std::string>>;  // version and bytes

// Without a message, and without a version.
Outcome runOn(PlainValues& values, const ChangeValues& command, LogIndex index) {
  for (std::uint32_t i = 0; i < command.conditions.size(); ++i) {
    const ValueCondition& condition = command.conditions[i];
    const auto found = values.find(condition.key);
    const std::uint64_t version = found == values.end() ? 0 : found->second.first;
    if (condition.version ? version != *condition.version : version == 0)
      return {OutcomeCode::VersionConflict, index, 0, {}, i};
  }
  PlainValues after = values;
  Outcome outcome{OutcomeCode::Applied, index, 0, {}};
  std::size_t read = 0;
  for (const ValueOperation& operation : command.operations) {
    OperationResult& result = outcome.results.emplace_back();
    const std::string& key = operation.key;
    if (operation.kind == ValueOperation::Kind::Put) {
      after[key] = {index.value, *operation.bytes};
      result.version = index.value;
    } else if (operation.kind == ValueOperation::Kind::Delete) {
      result.deleted = after.erase(key);
    } else if (operation.kind == ValueOperation::Kind::DeletePrefix) {
      result.deleted =
          std::erase_if(after, [&key](const auto& value) { return value.first.starts_with(key); });
    } else if (const auto found = after.find(key); found != after.end()) {
      result = {found->second.first, 0, found->second.second};
      read += result.bytes.size();
    }
  }
  if (read > kMaxReadBytes) return {OutcomeCode::TooLarge, index, 0, {}};
  values = std::move(after);
  return outcome;
}

PlainValues parseValues(const ClusterState& state) {
  PlainValues values;
  for (auto at = state.values.from(kTransactionKeys); at && at->key.starts_with(kTransactionKeys); ++at)
    values[at->key] = {at->value.version, *at->value.bytes};
  return values;
}

}  // namespace

void judgeTransactions(const std::vector<Transaction>& transactions, const ClusterState& last,
                       Verdict& verdict) {
  std::map<LogIndex, const Transaction*> order;
  for (const Transaction& transaction : transactions) {
    const StoredValue* marker = last.findValue(transaction.marker);
    const std::optional<Outcome>& response = transaction.answer;
    const bool matchesResponse =
        !response || (response->applied() ? marker && marker->version == response->index.value : !marker);
    if (!matchesResponse || (transaction.refused && marker))
      return verdict.broken("TransactionsAreAtomic", transaction.marker + " is not as its client was told");
    if (response || marker)
      order.emplace(response ? response->index : LogIndex(marker->version), &transaction);
  }
  PlainValues values;
  std::uint64_t lastInvocation = 0;
  for (const auto& [index, transaction] : order) {
    const std::string which = transaction->marker + " at index " + text(index.value);
    const Outcome expected = runOn(values, transaction->command, index);
    const std::optional<Outcome>& response = transaction->answer;
    if (response ? response->code != expected.code || response->condition != expected.condition ||
                       response->results != expected.results
                 : !expected.applied())
      return verdict.broken("TransactionsAreSerial", which + " does not follow from those before it");
    if (response && transaction->returned < lastInvocation)
      return verdict.broken("TransactionsAreSerial", which + " comes behind one that began after its end");
    lastInvocation = std::max(lastInvocation, transaction->invoked);
  }
  if (values != parseValues(last))
    verdict.broken("TransactionsAreAtomic",
                   "the last state is not what the transactions with a marker leave");
}

}  // namespace clusterkit::sim
