#include "clients/cpp/sharding/client_rules.hpp"

#include <algorithm>

namespace clusterkit {
namespace {

// Returns true if all owners have accepted the request, and so its epoch.
bool allDone(const std::vector<std::optional<StoreReply>>& replies) {
  return std::all_of(replies.begin(), replies.end(), [](const std::optional<StoreReply>& reply) {
    return reply && reply->code == StoreReply::Code::Done;
  });
}

}  // namespace

void ClientRules::write(std::string key, std::optional<std::string> bytes, Done done) {
  attempt(std::make_shared<Call>(
      Call{.key = std::move(key), .writes = true, .bytes = std::move(bytes), .done = std::move(done)}));
}

void ClientRules::read(std::string key, Done done) {
  attempt(std::make_shared<Call>(
      Call{.key = std::move(key), .writes = false, .bytes = {}, .done = std::move(done)}));
}

void ClientRules::retry(const Shared& call) {
  ports_.retry([this, call](bool inTime) { inTime ? attempt(call) : call->done({false, call->value}); });
}

void ClientRules::attempt(const Shared& call) {
  ports_.ownersOf(call->key, [this, call](std::optional<OwnersOfKey> owners) {
    if (!owners || owners->nodes.empty()) return retry(call);
    const StoreRequest request{StoreRequest::Kind::Read, owners->partition, owners->epoch, call->key};
    ports_.ask(owners->nodes, request, [this, call, owners = *owners](const Answers& replies) {
      allDone(replies) ? onReadReplies(call, owners, replies) : retry(call);
    });
  });
}

void ClientRules::onReadReplies(const Shared& call, const OwnersOfKey& owners, const Answers& replies) {
  std::optional<VersionedValue> newest;
  for (const auto& reply : replies)
    if (reply->value && (!newest || reply->value->version > newest->version)) newest = reply->value;
  if (!call->writes) {
    const bool same = std::all_of(replies.begin(), replies.end(),
                                  [&newest](const auto& reply) { return reply->value == newest; });
    // If the owners differ, a write is in progress. It is completed first, so that no later read returns an
    // older value.
    return same ? call->done({true, newest}) : keep(call, owners, *newest);
  }
  // The version is chosen once. If the owners change meanwhile, the same version goes to the new ones,
  // because a higher version could overwrite a later write.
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
               allDone(replies) ? call->done({true, value}) : retry(call);
             });
}

}  // namespace clusterkit
