#include "consul/wire/transaction.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <span>

#include "base/base64.hpp"
#include "base/json_body.hpp"
#include "cluster/model/consul_values.hpp"
#include "consul/wire/entries.hpp"
#include "http/common/errors.hpp"

namespace clusterkit::consul {
namespace {

using Gives = Operation::Gives;
using Kind = ConsulChange::Kind;

constexpr std::uint64_t kMaxResultBytes = 64 * 1024 * 1024;
// Apply walks the trees on the node's loop, which must not miss a heartbeat for it.
constexpr std::size_t kMaxTreeKeys = 10'000;
// Stands for the index of the command, which has none yet.
constexpr LogIndex kOwnIndex(std::numeric_limits<std::uint64_t>::max());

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

Operation operationIn(const JsonBody& body) {
  const auto kv = body.object("KV");
  if (!kv) http::refuseRequest("only operations on keys (KV) are supported in a transaction");
  const std::string name = kv->text("Verb").value_or("");
  const auto* verb =
      std::find_if(kVerbs.begin(), kVerbs.end(), [&](const Verb& one) { return one.name == name; });
  if (verb == kVerbs.end()) http::refuseRequest("unknown KV verb \"" + name + "\"");
  ConsulChange change{verb->kind, kv->text("Key").value_or("")};
  if (change.key.empty() && verb->kind != Kind::DeleteTree && verb->kind != Kind::CheckTree)
    http::refuseRequest("Missing key name");
  const auto value = fromBase64(kv->text("Value").value_or(""));
  if (!value) http::refuseRequest("the value of " + change.key + " is no base64");
  change.bytes = *value;
  change.flags = kv->number("Flags").value_or(0);
  if (verb->condition == Condition::Session) change.session = kv->requiredText("Session");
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

// Each read becomes a condition: what it reads is still as in `state`.
void addCommand(Rehearsal& rehearsal, std::span<const Operation> operations, const ClusterState& state) {
  std::vector<ConsulChange>& changes = rehearsal.command.changes;
  for (std::size_t i = 0; i < operations.size(); ++i) {
    ConsulChange change = operations[i].change;
    rehearsal.writes |= isWrite(change);
    rehearsal.locks |= change.kind == Kind::Lock;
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
    rehearsal.operationOf.insert(rehearsal.operationOf.begin() + place, i);
  }
}

class Results {
 public:
  // False: the operation needs a key that is not there.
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
  std::vector<Rehearsal::Result> take() { return std::move(list_); }

 private:
  void add(const ClusterState& state, const std::string& key, ConsulValue value) {
    bytes_ += valueWeight(key, value.bytes);
    if (bytes_ > kMaxResultBytes) http::refuseRequest("a transaction may read 64 MiB, this one reads more");
    list_.push_back({key, std::move(value), std::string(holderOf(state, key))});
  }

  std::vector<Rehearsal::Result> list_;
  std::uint64_t bytes_ = 0;
};

}  // namespace

std::vector<Operation> operationsIn(const std::string& body) {
  const std::vector<JsonBody> list =
      JsonBody("{\"list\":" + body + "}", JsonBody::Names::AnyCase).objects("list");
  if (list.size() > kMaxConsulChanges)
    http::refuseRequest("a transaction may have 128 operations, this one has " + std::to_string(list.size()));
  std::vector<Operation> operations;
  operations.reserve(list.size());
  for (const JsonBody& one : list) operations.push_back(operationIn(one));
  return operations;
}

std::variant<Rehearsal, RolledBack> rehearse(const std::vector<Operation>& operations,
                                             const ClusterState& state) {
  requireSmallTrees(operations, state);
  ClusterState copy = state;
  Results results;
  for (std::size_t i = 0; i < operations.size(); ++i) {
    const ConsulChange& change = operations[i].change;
    if (change.kind != Kind::CheckTree)
      if (Outcome outcome = clusterkit::rehearse(copy, kOwnIndex, change); !outcome.applied())
        return RolledBack{i, std::move(outcome.message)};
    if (!results.addOf(operations[i], copy)) return RolledBack{i, "key \"" + change.key + "\" doesn't exist"};
  }
  Rehearsal rehearsal;
  rehearsal.results = results.take();
  addCommand(rehearsal, operations, state);
  return rehearsal;
}

std::string resultsJson(const Rehearsal& rehearsal, LogIndex appliedAt) {
  JsonText json;
  json.beginObject().key("Results").beginArray();
  for (const Rehearsal::Result& result : rehearsal.results) {
    ConsulValue value = result.value;
    if (value.createdAt == kOwnIndex) value.createdAt = appliedAt;
    if (value.changedAt == kOwnIndex) value.changedAt = appliedAt;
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
