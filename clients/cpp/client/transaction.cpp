// Implements the public Transaction, which builds the body of POST /v1/kv.
#include <clusterkit/transaction.hpp>

#include <clusterkit/client.hpp>

#include "base/units.hpp"
#include "clients/cpp/client/value_json.hpp"

namespace clusterkit {
namespace {

// Begins an object with this field. The key must be UTF-8, because JSON would turn other bytes into a
// different key.
JsonText objectWith(std::string_view field, const std::string& key) {
  if (!isUtf8(key)) throw ClientError("invalid", "a key in a transaction must be UTF-8");
  JsonText json;
  json.beginObject().field(field, key);
  return json;
}

}  // namespace

Transaction& Transaction::ifVersion(const std::string& key, std::uint64_t version) {
  conditions_.push_back(objectWith("key", key).field("version", version).endObject().take());
  return *this;
}

Transaction& Transaction::ifExists(const std::string& key) {
  conditions_.push_back(objectWith("key", key).flag("exists", true).endObject().take());
  return *this;
}

Transaction& Transaction::ifAbsent(const std::string& key) { return ifVersion(key, 0); }

Transaction& Transaction::ifHeld(const WriteFence& fence) {
  JsonText json = objectWith(fence.group.empty() ? "lock" : "partition", fence.name);
  if (fence.group.empty())
    json.field("lock_index", fence.number);
  else
    json.field("group", fence.group).field("epoch", fence.number);
  conditions_.push_back(json.endObject().take());
  return *this;
}

Transaction& Transaction::put(const std::string& key, const std::string& bytes, std::optional<Duration> ttl) {
  JsonText json = objectWith("put", key);
  writeValueBytes(json, bytes);
  if (ttl) json.field("ttl", formatDuration(*ttl));
  operations_.push_back(json.endObject().take());
  return *this;
}

Transaction& Transaction::remove(const std::string& key) {
  operations_.push_back(objectWith("delete", key).endObject().take());
  return *this;
}

Transaction& Transaction::removePrefix(const std::string& prefix) {
  operations_.push_back(objectWith("delete_prefix", prefix).endObject().take());
  return *this;
}

Transaction& Transaction::get(const std::string& key) {
  operations_.push_back(objectWith("get", key).endObject().take());
  return *this;
}

std::string Transaction::json() const {
  JsonText json;
  json.beginObject().key("if").beginArray();
  for (const std::string& condition : conditions_) json.raw(condition);
  json.endArray().key("then").beginArray();
  for (const std::string& operation : operations_) json.raw(operation);
  return json.endArray().endObject().take();
}

}  // namespace clusterkit
