#include "consul/wire/transaction.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <span>

#include "base/base64.hpp"
#include "base/text.hpp"
#include "cluster/model/consul_values.hpp"
#include "consul/wire/entries.hpp"
#include "consul/wire/request_fields.hpp"
#include "http/common/errors.hpp"

namespace clusterkit::consul {
namespace {

using Gives = Operation::Gives;
using Kind = ConsulChange::Kind;

constexpr std::uint64_t kMaxResultBytes = 64 * 1024 * 1024;
// Apply walks the trees on the node loop, which must not miss a heartbeat because of that.
constexpr std::size_t kMaxTreeKeys = 10'000;
// Stands for the index of the command, which has none yet.
constexpr LogIndex kOwnIndex(std::numeric_limits<std::uint64_t>::max());

// Clients also send the fields that are empty, so each operation gets far more than it needs.
constexpr std::size_t kMaxTransactionJsonValues = 128 * kMaxConsulChanges;

enum class Condition : std::uint8_t { None, Index, Absent, Session };

struct Verb {
  std::string_view name;
  Kind kind;
  Condition condition = Condition::None;
  Gives gives = Gives::Nothing;
};
constexpr std::array<Verb, 13> kVerbs = {{{"set", Kind::Set, Condition::None, Gives::Entry},
                                          {"cas", Kind::Set, Condition::Index, Gives::Entry},
                                          {"lock", Kind::Lock, Condition::Session, Gives::Entry},
                                          {"unlock", Kind::Unlock, Condition::Session, Gives::Entry},
                                          {"get", Kind::Check, Condition::None, Gives::Value},
                                          {"get-or-empty", Kind::Check, Condition::None, Gives::ValueOrEmpty},
                                          {"get-tree", Kind::CheckTree, Condition::None, Gives::Tree},
                                          {"check-index", Kind::Check, Condition::Index, Gives::Entry},
                                          {"check-session", Kind::Check, Condition::Session, Gives::Entry},
                                          {"check-not-exists", Kind::Check, Condition::Absent},
                                          {"delete", Kind::Delete},
                                          {"delete-tree", Kind::DeleteTree},
                                          {"delete-cas", Kind::Delete, Condition::Index}}};

[[noreturn]] void refuseAsTooLarge(std::string why) {
  throw http::RequestError(http::ErrorCode::tooLarge, std::move(why), http::Applied::no);
}

Operation parseOperation(const RequestFields& fields) {
  const auto kv = fields.object("KV");
  if (!kv || fields.isSet("Node") || fields.isSet("Service") || fields.isSet("Check"))
    http::refuseRequest("only operations on keys (KV) are supported in a transaction");
  fields.allowOnly("KV");
  // Clients that have read an entry send the last three fields back.
  kv->refuseMeaningful("Verb Key Value Flags Index Session LockIndex CreateIndex ModifyIndex");
  const std::string name = kv->text("Verb");
  const auto* verb =
      std::find_if(kVerbs.begin(), kVerbs.end(), [&](const Verb& one) { return one.name == name; });
  if (verb == kVerbs.end()) http::refuseRequest("unknown KV verb \"" + name + "\"");
  ConsulChange change{verb->kind, kv->text("Key")};
  if (change.key.empty() && verb->kind != Kind::DeleteTree && verb->kind != Kind::CheckTree)
    http::refuseRequest("Must provide key");
  const auto value = fromBase64(kv->text("Value"));
  if (!value) throw JsonError("the value of " + change.key + " is no base64");
  // The words "too large" tell OpenTofu to write its state in pieces.
  if (value->size() > kMaxConsulValueBytes)
    refuseAsTooLarge("Value for key \"" + change.key + "\" is too large (" + std::to_string(value->size()) +
                     " > 524288 bytes)");
  change.bytes = *value;
  change.flags = kv->number("Flags").value_or(0);
  if (verb->condition == Condition::Session) change.session = kv->text("Session");
  if (verb->condition == Condition::Session && change.session.empty()) http::refuseRequest("missing session");
  if (verb->condition == Condition::Index) change.expected = kv->number("Index").value_or(0);
  if (verb->condition == Condition::Absent) change.expected = 0;
  return {std::move(change), verb->gives};
}

bool isWrite(const ConsulChange& change) {
  return change.kind != Kind::Check && change.kind != Kind::CheckTree;
}

bool isWrittenBy(std::span<const Operation> operations, std::string_view key) {
  return std::any_of(operations.begin(), operations.end(), [key](const Operation& one) {
    const ConsulChange& change = one.change;
    return change.kind == Kind::DeleteTree ? key.starts_with(change.key)
                                           : isWrite(change) && key == change.key;
  });
}

void requireSmallTrees(const std::vector<Operation>& operations, const ClusterState& state) {
  std::size_t keys = 0;
  for (const auto& [change, gives] : operations) {
    if (change.kind != Kind::CheckTree && change.kind != Kind::DeleteTree) continue;
    for (auto at = state.consulValues.from(change.key); at && at->key.starts_with(change.key); ++at)
      if (++keys > kMaxTreeKeys)
        http::refuseRequest(
            "the trees of a transaction may have 10000 keys together; for more use /v1/kv with ?recurse");
  }
}

// Each read becomes the condition that its data is still as in `state`.
void addCommand(TransactionPlan& plan, std::span<const Operation> operations, const ClusterState& state) {
  std::vector<ConsulChange>& changes = plan.command.changes;
  for (std::size_t i = 0; i < operations.size(); ++i) {
    ConsulChange change = operations[i].change;
    plan.writes |= isWrite(change);
    plan.locks |= change.kind == Kind::Lock;
    std::ptrdiff_t place = std::ssize(changes);
    if (change.kind == Kind::CheckTree) {
      const TreeStamp stamp = treeStamp(state, change.key);
      change.expected = stamp.lastChange.value;
      change.flags = stamp.values;
      place = 0;  // before the transaction's own writes change the tree
    } else if (change.kind == Kind::Check && !isWrittenBy(operations.first(i), change.key)) {
      const ConsulValue* value = state.consulValues.find(change.key);
      change.expected = value != nullptr ? value->changedAt.value : 0;
    }
    changes.insert(changes.begin() + place, std::move(change));
    plan.operationOf.insert(plan.operationOf.begin() + place, i);
  }
}

std::string reasonOfCheck(const ConsulChange& change, const ClusterState& state) {
  const std::string key = "key \"" + change.key + '"';
  const ConsulValue* value = state.consulValues.find(change.key);
  if (!change.session.empty())
    return value == nullptr
               ? "failed to check session, " + key + " doesn't exist"
               : "failed session check for " + key + ", current session \"" +
                     std::string(holderOf(state, change.key)) + "\" != \"" + change.session + '"';
  if (value == nullptr) return "failed to check index, " + key + " doesn't exist";
  if (change.expected == 0U) return key + " exists";
  const std::string index =
      value->changedAt == kOwnIndex ? "of this transaction" : std::to_string(value->changedAt.value);
  return "failed index check for " + key + ", current modify index " + index +
         " != " + std::to_string(change.expected.value_or(0));
}

class Results {
 public:
  // Returns false if the operation needs a key that does not exist.
  bool addOf(const Operation& operation, const ClusterState& state) {
    const std::string& key = operation.change.key;
    if (operation.gives == Gives::Nothing) return true;
    if (operation.gives == Gives::Tree) {
      for (auto at = state.consulValues.from(key); at && at->key.starts_with(key); ++at)
        add(state, at->key, at->value);
      return true;
    }
    const ConsulValue* found = state.consulValues.find(key);
    if (found == nullptr && operation.gives != Gives::ValueOrEmpty) return false;
    ConsulValue value = found != nullptr ? *found : ConsulValue{};
    if (operation.gives == Gives::Entry) value.bytes = SharedText();
    add(state, key, std::move(value));
    return true;
  }
  std::vector<TransactionPlan::Result> take() { return std::move(list_); }

 private:
  void add(const ClusterState& state, const std::string& key, ConsulValue value) {
    bytes_ += valueWeight(key, value.bytes);
    if (bytes_ > kMaxResultBytes) http::refuseRequest("a transaction may read 64 MiB, this one reads more");
    list_.push_back({key, std::move(value), std::string(holderOf(state, key))});
  }

  std::vector<TransactionPlan::Result> list_;
  std::uint64_t bytes_ = 0;
};

}  // namespace

std::vector<Operation> parseOperations(const std::string& body) try {
  if (trimmed(body) == "null") return {};  // Go encodes an empty list like this.
  const std::vector<JsonBody> list = JsonBody::parseArray(body, kMaxTransactionJsonValues);
  if (list.size() > kMaxConsulChanges)
    refuseAsTooLarge("Transaction contains too many operations (" + std::to_string(list.size()) + " > 128)");
  std::vector<Operation> operations;
  operations.reserve(list.size());
  for (const JsonBody& one : list) operations.push_back(parseOperation(RequestFields(one)));
  return operations;
} catch (const TooManyJsonValues& fault) {
  refuseAsTooLarge(std::string("Transaction contains too many operations: ") + fault.what());
} catch (const JsonError& fault) {
  http::refuseRequest(std::string("Failed to parse body: ") + fault.what());
}

bool onlyReads(const std::vector<Operation>& operations) {
  return std::ranges::none_of(operations, isWrite, &Operation::change);
}

std::string reasonOf(const ConsulChange& change, const Outcome& refusal, const ClusterState& state) {
  const std::string key = " key \"" + change.key + "\", ";
  switch (refusal.code) {
    case OutcomeCode::NoSession: return "invalid session \"" + change.session + '"';
    case OutcomeCode::LockDelayed: return "failed to lock" + key + "due to lock delay: " + refusal.message;
    case OutcomeCode::VersionConflict:
    case OutcomeCode::Locked:
    case OutcomeCode::NotLocked: break;
    default: return refusal.message;
  }
  if (change.kind == Kind::Check) return reasonOfCheck(change, state);
  if (change.kind == Kind::Lock) return "failed to lock" + key + "lock is already held";
  if (change.kind == Kind::Unlock)
    return "failed to unlock" + key + "lock isn't held, or is held by another session";
  return (change.kind == Kind::Set ? "failed to set" : "failed to delete") + key + "index is stale";
}

std::variant<TransactionPlan, RolledBack> planTransaction(const std::vector<Operation>& operations,
                                                          const ClusterState& state) {
  requireSmallTrees(operations, state);
  ClusterState copy = state;
  Results results;
  for (std::size_t i = 0; i < operations.size(); ++i) {
    const ConsulChange& change = operations[i].change;
    if (change.kind != Kind::CheckTree)
      if (const Outcome outcome = applyToCopy(copy, kOwnIndex, change); !outcome.applied())
        return RolledBack{i, reasonOf(change, outcome, copy)};
    if (!results.addOf(operations[i], copy)) return RolledBack{i, "key \"" + change.key + "\" doesn't exist"};
  }
  TransactionPlan plan;
  plan.results = results.take();
  for (TransactionPlan::Result& result : plan.results) {
    const ConsulValue* left = copy.consulValues.find(result.key);
    result.asWritten =
        left != nullptr && left->changedAt == result.value.changedAt && isWrittenBy(operations, result.key);
  }
  addCommand(plan, operations, state);
  return plan;
}

std::string resultsJson(const TransactionPlan& plan, LogIndex appliedAt, const ClusterState& state) {
  JsonText json;
  json.beginObject().key("Results").beginArray();
  for (const TransactionPlan::Result& result : plan.results) {
    ConsulValue value = result.value;
    if (value.createdAt == kOwnIndex) value.createdAt = appliedAt;
    if (value.changedAt == kOwnIndex) value.changedAt = appliedAt;
    // A write of the same value keeps the key's index, and another client may have written since the plan. So
    // only the state knows whether the write has changed the key.
    const ConsulValue* now = result.asWritten ? state.consulValues.find(result.key) : nullptr;
    if (now != nullptr && now->changedAt <= appliedAt && appliedAt <= state.appliedIndex) {
      value.createdAt = now->createdAt;
      value.changedAt = now->changedAt;
    }
    writeEntry(json.beginObject().key("KV"), result.key, value, result.holder);
    json.endObject();
  }
  return json.endArray().key("Errors").null().endObject().take();
}

std::string errorsJson(const RolledBack& failure) {
  JsonText json;
  json.beginObject().key("Results").null().key("Errors").beginArray().beginObject();
  json.field("OpIndex", std::uint64_t{failure.operation}).field("What", failure.reason);
  return json.endObject().endArray().endObject().take();
}

}  // namespace clusterkit::consul
