#include "simulation/workloads/transactors.hpp"

#include <utility>

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

constexpr Duration kTransactionLimit = 1s;
constexpr int kMaxSendAttempts = 3;
constexpr std::size_t kLargeReads = 120;  // of one value, together above kMaxReadBytes

}  // namespace

Transactors::Transactors(Cluster& cluster) : cluster_(cluster), dice_(cluster.plan().seed ^ 0x7478616eu) {}

void Transactors::begin() {
  if (cluster_.plan().duties && dice_.oneIn(2)) turn();
}

// Nobody waits for an answer, so transactions overlap, often within one batch.
void Transactors::turn() {
  if (stopped_) return;
  cluster_.scheduler().after(dice_.between(Duration(), Duration(dice_.oneIn(2) ? 1ms : 400ms)),
                             [this] { turn(); });
  const std::vector<SimNode*> nodes = cluster_.running();
  if (nodes.empty()) return;
  const ClusterState& seen = dice_.pick(nodes)->coordinator().current();
  if (!seen.exists()) return;
  transactions_.push_back(draw(seen));
  Attempt attempt{transactions_.size() - 1, std::nullopt};
  if (!dice_.oneIn(4)) attempt.key = Idempotency{transactions_.back().marker, seen.appliedIndex};
  send(attempt);
}

std::string Transactors::someKey() {
  return std::string(kTransactionKeys) + "k" + text(dice_.pick<std::uint64_t>({10, 11, 20, 21}));
}

ValueCondition Transactors::someCondition(const ClusterState& seen) {
  ValueCondition condition{someKey()};
  const StoredValue* value = seen.findValue(condition.key);
  if (!dice_.oneIn(4)) condition.version = value ? value->version : 0;
  return condition;
}

ValueOperation Transactors::someOperation() {
  using Does = ValueOperation::Kind;
  std::string key = someKey();
  const std::uint64_t kind = dice_.below(10);
  if (kind < 4) return {Does::Put, key, text(dice_.next())};
  if (kind < 8) return {Does::Get, key};
  if (kind == 8) return {Does::Delete, key};
  key.pop_back();
  return {Does::DeletePrefix, key};
}

Transaction Transactors::draw(const ClusterState& seen) {
  using Does = ValueOperation::Kind;
  Transaction transaction{
      {}, std::string(kTransactionKeys) + "marker-" + text(transactions_.size()), ++clock_};
  auto& [conditions, operations] = transaction.command;
  for (std::uint64_t left = dice_.below(4); left > 0; --left) conditions.push_back(someCondition(seen));
  for (std::uint64_t left = dice_.between(1, 5); left > 0; --left) operations.push_back(someOperation());
  if (dice_.oneIn(30)) {  // it fails when some of it is done
    const std::string key = someKey();
    operations.push_back({Does::Put, key, std::string(kMaxReadBytes / kLargeReads + 1, 'x')});
    operations.insert(operations.end(), kLargeReads, {Does::Get, key});
  }
  const auto place = static_cast<std::ptrdiff_t>(dice_.below(operations.size() + 1));
  operations.insert(operations.begin() + place, {Does::Put, transaction.marker});
  return transaction;
}

void Transactors::send(const Attempt& attempt) {
  const std::vector<SimNode*> nodes = cluster_.running();
  if (stopped_ || nodes.empty() || attempt.number > kMaxSendAttempts) return;
  SimNode& node = *dice_.pick(nodes);
  node.coordinator().propose(transactions_[attempt.transaction].command, {.idempotency = attempt.key},
                             cluster_.scheduler().now() + kTransactionLimit,
                             [this, attempt, &node](const WriteResult& result) {
                               if (node.power().isOn()) take(attempt, result);
                             });
}

void Transactors::take(const Attempt& attempt, const WriteResult& result) {
  Transaction& transaction = transactions_[attempt.transaction];
  if (result.fate == WriteResult::Fate::NotDone) {
    transaction.refused = attempt.number == 1;
    return;
  }
  const bool isResponse = result.fate == WriteResult::Fate::Applied;
  if (isResponse && result.outcome.code == OutcomeCode::IdempotencyExpired) return;
  if (isResponse && transaction.answer && *transaction.answer != result.outcome)
    cluster_.verdict().broken("RepeatsGetTheFirstResults", transaction.marker + " got two different answers");
  if (isResponse && !transaction.answer) {
    cluster_.oracle().acknowledged(result.outcome.index);
    transaction.answer = result.outcome;
    transaction.returned = ++clock_;
    ++answered_;
  }
  if (!attempt.key || (isResponse && !dice_.oneIn(4))) return;
  cluster_.scheduler().after(dice_.between(Duration(), Duration(500ms)), [this, attempt] {
    send({attempt.transaction, attempt.key, attempt.number + 1});
  });
}

}  // namespace clusterkit::sim
