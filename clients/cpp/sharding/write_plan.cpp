#include "clients/cpp/sharding/write_plan.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {

WritePlan WritePlan::set(std::optional<std::string> bytes) {
  WritePlan plan(Kind::Set);
  plan.bytes_ = std::move(bytes);
  return plan;
}

WritePlan WritePlan::finish(VersionedValue begun) {
  WritePlan plan = set(std::move(begun.bytes));
  plan.handedOverAs_ = std::move(begun.version);
  return plan;
}

WritePlan WritePlan::update(ShardedStore::UpdateFunction function) {
  WritePlan plan(Kind::Update);
  plan.function_ = std::move(function);
  return plan;
}

VersionedValue WritePlan::handOver() {
  if (!handedOverAs_) handedOverAs_ = value_.version;
  return {*handedOverAs_, bytes_};
}

std::optional<StoreResult> WritePlan::beginAttempt(const Context& context, std::uint64_t& lastNumber) {
  if (!firstEpoch_) firstEpoch_ = context.epoch;
  const bool isForeign = context.present && context.present->version.epoch > context.epoch.value;
  if (isForeign) return refuseForeign(*context.present);
  if (isUpdate()) prepareUpdate(context.present);
  if (handedOverAs_) return chooseAfterHandover(context, lastNumber);
  if (settles()) return chooseSettled(context);
  if (kind_ == Kind::Rewrite) return chooseRewrite(context);
  chooseNewVersion(context, lastNumber);
  return std::nullopt;
}

// Data without marks has been brought into a new cluster, so `keep` would ignore the write.
StoreResult WritePlan::refuseForeign(const VersionedValue& present) const {
  const bool wasSent = value_.version.epoch != 0;
  return {.code = wasSent ? StoreResult::Code::Unknown : StoreResult::Code::Refused,
          .reason = "the key has a value of epoch " + std::to_string(present.version.epoch) +
                    ", which this cluster has not reached: if the data is of an earlier cluster, run " +
                    "'clusterkit adopt --above EPOCH' with the highest epoch in all stores"};
}

// The value needs no confirmation, unlike that of a read. If it is outdated, an owner refuses the epoch.
void WritePlan::prepareUpdate(const std::optional<VersionedValue>& present) {
  if (attempts_.empty()) {
    base_ = attemptOf(present);
    bytes_ = function_(present ? present->bytes : std::nullopt);
  }
  // The bytes depend on the base, so they must not be written over another value. The key is settled instead.
  hasLostBase_ = attemptOf(present) != base_;  // rule UpdateKeepsItsBase
}

// Decides how a set continues that was begun under another primary. Some owners may have it, and a client may
// have read it. The three cases are those of the table in protocol.md, "A new primary during a write".
// Returns the result if nothing needs to be sent. Otherwise `value_` is what all owners must store.
std::optional<StoreResult> WritePlan::chooseAfterHandover(const Context& context, std::uint64_t& lastNumber) {
  // Two kinds of rewrite can hide the set's version: that for a read, and that of an earlier handover.
  const WriteVersion withoutReads = writtenAs(context.present);
  const WriteVersion original = beforeRewrite(withoutReads);
  // This store has the set, so it only ensures that all owners have it.
  if (original == *handedOverAs_) return chooseRewrite(context);
  // This store has a write that may be later. Either that has overwritten the set, which must not come back,
  // or a primary that did not know of its replacement began the set afterwards, and no store has it. The
  // versions do not show which.
  if (mayHaveReplaced(withoutReads, *handedOverAs_))
    return StoreResult{StoreResult::Code::Unknown, context.primary, context.present};
  // This store has an older value or none, so nothing has overwritten the set. It gets a version of the
  // present epoch, like any write of this primary.
  chooseNewVersion(context, lastNumber);
  return std::nullopt;
}

// A value of the present epoch already beats every attempt of an older one, and need not be written again.
std::optional<StoreResult> WritePlan::chooseSettled(const Context& context) {
  const std::optional<VersionedValue>& present = context.present;
  if (present && present->version.epoch == context.epoch.value) return resultOf(*present, context.primary);
  value_ = {{context.epoch.value, 0, rewriteOf(writtenAs(present))}, present ? present->bytes : std::nullopt};
  return std::nullopt;
}

// A value from before this store became the primary may not have reached every owner (rule
// RewriteInheritedValue). A later one has, because the primary stores it last. The number 0 keeps the rewrite
// below every new write of this epoch.
std::optional<StoreResult> WritePlan::chooseRewrite(const Context& context) {
  const std::optional<VersionedValue>& present = context.present;
  const bool isInherited = present && present->version.epoch < context.primarySince.value;
  if (!isInherited) return StoreResult{.value = present};
  value_ = {{context.epoch.value, 0, rewriteOf(writtenAs(present))}, present->bytes};
  return std::nullopt;
}

// The version's `writer` records where the value comes from, so that a later primary can recognize the write.
void WritePlan::chooseNewVersion(const Context& context, std::uint64_t& lastNumber) {
  // Clients that write to all owners themselves have numbers of their own.
  const std::uint64_t presentNumber = context.present ? context.present->version.number : 0;
  lastNumber = std::max(lastNumber, presentNumber) + 1;  // rule UniqueVersionPerWrite
  value_ = {{context.epoch.value, lastNumber, {}}, bytes_};
  std::string& writer = value_.version.writer;
  if (isUpdate()) {
    writer = updateOf(context.present, context.primarySince);
    attempts_.insert({context.epoch.value, lastNumber});
  } else if (handedOverAs_) {
    writer = rewriteOf(*handedOverAs_);
  } else if (firstEpoch_ != context.epoch) {
    writer = retrySince(firstEpoch_);
  }
}

StoreResult WritePlan::resultOf(const VersionedValue& stored, MemberId primary) const {
  if (!isUpdate()) return {.value = stored};
  switch (outcomeOfUpdate(attempts_, stored)) {
    case UpdateOutcome::Applied: return {.value = VersionedValue{stored.version, bytes_}};
    case UpdateOutcome::NotApplied: return {StoreResult::Code::NotPrimary, primary};
    case UpdateOutcome::Unknown: break;
  }
  return {.code = StoreResult::Code::Unknown,
          .reason = "the primary changed during the update, and the key has been overwritten since"};
}

}  // namespace clusterkit
