#include "consul/wire/entries.hpp"

#include "base/base64.hpp"

namespace clusterkit::consul {

std::string_view holderOf(const ClusterState& state, std::string_view key) {
  const LockRecord* lock = state.findLock(LockSpace::Consul, key);
  return lock != nullptr ? lock->session : std::string_view();
}

void writeEntry(JsonText& json, std::string_view key, const ConsulValue& value, std::string_view holder) {
  json.beginObject().field("Key", key).key("Value");
  if (value.bytes.empty())
    json.null();
  else
    json.string(toBase64(value.bytes));
  json.field("Flags", value.flags);
  if (!holder.empty()) json.field("Session", holder);
  json.field("LockIndex", value.timesLocked).field("CreateIndex", value.createdAt.value);
  json.field("ModifyIndex", value.changedAt.value).endObject();
}

std::string entriesBelow(const ClusterState& state, std::string_view prefix) {
  JsonText json;
  json.beginArray();
  for (auto at = state.consulValues.from(prefix); at && at->key.starts_with(prefix); ++at)
    writeEntry(json, at->key, at->value, holderOf(state, at->key));
  return json.endArray().take();
}

std::string keysBelow(const ClusterState& state, std::string_view prefix, std::string_view separator) {
  JsonText json;
  json.beginArray();
  std::string last;
  for (auto at = state.consulValues.from(prefix); at && at->key.starts_with(prefix); ++at) {
    std::string_view name = at->key;
    const std::size_t cut = separator.empty() ? std::string::npos : name.find(separator, prefix.size());
    if (cut != std::string_view::npos) name = name.substr(0, cut + separator.size());
    if (name == last) continue;
    json.string(name);
    last = name;
  }
  return json.endArray().take();
}

}  // namespace clusterkit::consul
