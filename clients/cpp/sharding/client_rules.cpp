#include "clients/cpp/sharding/client_rules.hpp"

#include <algorithm>

namespace clusterkit {
namespace {

// All owners have answered in one epoch.
bool allDone(const std::vector<std::optional<StoreReply>>& replies) {
  return std::all_of(replies.begin(), replies.end(), [](const std::optional<StoreReply>& reply) {
    return reply && reply->code == StoreReply::Code::Done;
  });
}

}  // namespace

void ClientRules::write(std::string key, std::optional<std::string> bytes, Done done) {
  attempt(std::make_shared<Call>(Call{std::move(key), true, std::move(bytes), std::move(done)}));
}

void ClientRules::read(std::string key, Done done) {
  attempt(std::make_shared<Call>(Call{std::move(key), false, {}, std::move(done)}));
}

void ClientRules::again(const Shared& call) {
  ports_.retry([this, call](bool inTime) { inTime ? attempt(call) : call->done({false, call->value}); });
}

void ClientRules::attempt(const Shared& call) {
  ports_.ownersOf(call->key, [this, call](std::optional<OwnersOfKey> owners) {
    if (!owners || owners->nodes.empty()) return again(call);
    const StoreRequest question{StoreRequest::Kind::Read, owners->partition, owners->epoch, call->key};
    ports_.ask(owners->nodes, question, [this, call, owners = *owners](const Answers& replies) {
      allDone(replies) ? found(call, owners, replies) : again(call);
    });
  });
}

void ClientRules::found(const Shared& call, const OwnersOfKey& owners, const Answers& replies) {
  std::optional<VersionedValue> newest;
  for (const auto& reply : replies)
    if (reply->value && (!newest || reply->value->version > newest->version)) newest = reply->value;
  if (!call->writes) {
    const bool same = std::all_of(replies.begin(), replies.end(),
                                  [&newest](const auto& reply) { return reply->value == newest; });
    // Owners that differ have a write under way: it is brought to its end first, so that no later read is older.
    return same ? call->done({true, newest}) : keep(call, owners, *newest);
  }
  // The version is chosen once. When the owners change on the way, the same value goes to the new ones: another
  // version could put it over a later write.
  if (!call->value) {
    const std::uint64_t last = newest ? newest->version.number : 0;
    call->value = VersionedValue{{owners.epoch.value, last + 1, name_ + "-" + std::to_string(++writes_)},
                                 std::move(call->bytes)};
  }
  keep(call, owners, *call->value);
}

void ClientRules::keep(const Shared& call, const OwnersOfKey& owners, const VersionedValue& value) {
  ports_.ask(owners.nodes, {StoreRequest::Kind::Keep, owners.partition, owners.epoch, call->key, value},
             [this, call, value](const Answers& replies) {
               allDone(replies) ? call->done({true, value}) : again(call);
             });
}

}  // namespace clusterkit
