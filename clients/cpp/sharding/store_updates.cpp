// The atomic updates of a primary. An update is a write whose bytes depend on the value before it, so it is
// never written over another value. If it is interrupted, the key is settled, and the settled version shows
// whether the update took effect.
#include <utility>

#include "clients/cpp/sharding/store_rules.hpp"

namespace clusterkit {

void StoreRules::update(std::string key, ShardedStore::UpdateFunction function, MonotonicTime deadline,
                        Done done) {
  Write write{{}, std::move(key), {}, deadline, std::move(done)};
  write.update = std::make_unique<Update>(Update{std::move(function)});
  submit(std::move(write));
}

// The value needs no confirmation, unlike that of a read. If it is outdated, an owner refuses the epoch.
void StoreRules::prepareUpdate(Write& write, const std::optional<VersionedValue>& present) {
  Update& pending = *write.update;
  if (pending.attempts.empty()) {
    pending.base = attemptOf(present);
    write.bytes = pending.function(present ? present->bytes : std::nullopt);
  }
  write.settles = attemptOf(present) != pending.base;  // rule UpdateKeepsItsBase
}

// Asks the new primary what became of an update that some owners may have.
void StoreRules::resolveUpdate(WriteId id) {
  Write& write = writes_.at(id);
  const PartitionOwnership& now = at(write.partition);
  write.epoch = now.epoch;
  write.missing.clear();
  if (!now.primary) return;  // A later epoch will have a primary.
  send(now.primary, {StoreRequest::Kind::Settle, write.partition, write.epoch, write.key},
       [this, id, epoch = write.epoch](const std::optional<StoreReply>& reply) {
         if (!isAt(id, epoch)) return;
         const auto settled = reply && reply->code == StoreReply::Code::Done ? reply->value : std::nullopt;
         if (settled) return finish(id, resultOf(writes_.at(id), *settled));
         loop_.timerAfter(kStoreRetry, lifetime_.guard([this, id, epoch] {
           if (isAt(id, epoch)) resolveUpdate(id);
         }));
       });
}

// Returns the result of a write, given that all owners have `stored`.
StoreResult StoreRules::resultOf(const Write& write, const VersionedValue& stored) const {
  if (!write.update) return {.value = stored};
  switch (fateOfUpdate(write.update->attempts, stored)) {
    case UpdateFate::Applied: return {.value = VersionedValue{stored.version, write.bytes}};
    case UpdateFate::NotApplied: return {StoreResult::Code::NotPrimary, at(write.partition).primary};
    case UpdateFate::Unknown: break;
  }
  return {.code = StoreResult::Code::Unknown,
          .reason = "the primary changed during the update, and the key has been overwritten since"};
}

}  // namespace clusterkit
