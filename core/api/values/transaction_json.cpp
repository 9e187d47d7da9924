#include "api/values/transaction_json.hpp"

#include "api/common/api_answers.hpp"
#include "api/values/value_json.hpp"

namespace clusterkit::http {
namespace {

using OperationKind = ValueOperation::Kind;

ValueCondition parseCondition(const JsonBody& body) {
  if (body.has("lock")) {
    body.allowOnly({"lock", "lock_index"});
    return {{}, {}, Fence{{}, body.requiredText("lock"), LogIndex(body.requiredNumber("lock_index"))}};
  }
  if (body.has("group")) {
    body.allowOnly({"group", "partition", "epoch"});
    return {{},
            {},
            Fence{body.requiredText("group"), body.requiredText("partition"),
                  LogIndex(body.requiredNumber("epoch"))}};
  }
  if (!body.has("key") || body.has("version") == body.has("exists"))
    refuseRequest(
        "expected key with version or with exists; lock and lock_index; or group, partition and epoch");
  body.allowOnly({"key", "version", "exists"});
  ValueCondition condition{*body.text("key"), body.number("version")};
  if (!body.flag("exists").value_or(true)) condition.version = 0;
  return condition;
}

ValueOperation parseOperation(const JsonBody& body) {
  if (const auto key = body.text("put")) {
    body.allowOnly({"put", "value", "value_base64", "ttl"});
    return {OperationKind::Put, *key, parseValueBytes(body), parseValueTtl(body.text("ttl"))};
  }
  for (const OperationKind kind : {OperationKind::Delete, OperationKind::DeletePrefix, OperationKind::Get}) {
    const auto key = body.text(toString(kind));
    if (!key) continue;
    body.allowOnly({toString(kind)});
    return {kind, *key};
  }
  refuseRequest("expected put, delete, delete_prefix or get");
}

// An error message names the index of the entry.
template <class Entry>
std::vector<Entry> parseEntries(const std::vector<JsonBody>& list, const std::string& what,
                                Entry (*read)(const JsonBody&)) {
  std::vector<Entry> entries;
  const auto place = [&] { return what + " " + std::to_string(entries.size()) + ": "; };
  try {
    for (const JsonBody& body : list) entries.push_back(read(body));
  } catch (const JsonError& wrong) {
    refuseRequest(place() + wrong.what());
  } catch (const RequestError& wrong) {
    refuseRequest(place() + wrong.what());
  }
  return entries;
}

void writeResult(JsonText& json, const ValueOperation& operation, const OperationResult& result) {
  json.field(operation.kind == OperationKind::DeletePrefix ? "prefix" : "key", operation.key);
  if (operation.kind == OperationKind::Delete || operation.kind == OperationKind::DeletePrefix) {
    json.field("deleted", result.deleted);
    return;
  }
  json.field("version", result.version);
  if (operation.kind != OperationKind::Get) return;
  if (result.version == 0)
    json.key("value").null();
  else
    writeValueBytes(json, result.bytes);
}

}  // namespace

ChangeValues parseValueTransaction(const JsonBody& body) {
  body.allowOnly({"if", "then"});
  ChangeValues transaction{parseEntries(body.objects("if"), "condition", parseCondition),
                           parseEntries(body.objects("then"), "operation", parseOperation)};
  if (const auto bad = badTransaction(transaction)) throw RequestError(errorOf(*bad));
  return transaction;
}

std::vector<AccessRule> requiredPermissions(const ChangeValues& transaction) {
  std::vector<AccessRule> rules;
  for (const ValueCondition& condition : transaction.conditions) {
    const std::optional<Fence>& fence = condition.fence;
    if (fence && !fence->group.empty())
      rules.push_back({AccessArea::Groups, AccessRight::Read, fence->group});
    else
      rules.push_back({AccessArea::Values, AccessRight::Read, fence ? fence->name : condition.key});
  }
  for (const ValueOperation& operation : transaction.operations) {
    const AccessRight right = operation.kind == OperationKind::Get ? AccessRight::Read : AccessRight::Write;
    rules.push_back({AccessArea::Values, right, operation.key});
  }
  return rules;
}

std::string resultsJson(const std::vector<ValueOperation>& operations, const Outcome& outcome) {
  JsonText json;
  json.beginObject().field("index", outcome.index.value).key("results").beginArray();
  for (std::size_t i = 0; i < operations.size(); ++i) {
    writeResult(json.beginObject(), operations[i], outcome.results[i]);
    json.endObject();
  }
  return json.endArray().endObject().take();
}

}  // namespace clusterkit::http
