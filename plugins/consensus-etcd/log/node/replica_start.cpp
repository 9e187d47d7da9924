// Starts a replica from the store's image: restores the snapshot, and then reads the log in pieces.
#include <algorithm>

#include "log/node/replica.hpp"
#include "log/wire/codec.hpp"
#include "log/wire/stored.hpp"

namespace clusterkit::etcd {
namespace {

constexpr std::uint64_t kReplayBytes = 4u << 20;

}  // namespace

Replica::Replica(Context& context, const ck_cluster_boot& boot)
    : context_(context),
      founds_(boot.kind == CK_BOOT_NEW),
      repairing_((boot.image_in->flags & CK_STORE_REPAIRING) != 0),
      applied_(checkpointOf(boot.image_in->snapshot)),
      end_(applied_.at),
      snapshot_(applied_.at),
      mustRestore_(end_.index != 0),
      first_(boot.image_in->first_index != 0 ? boot.image_in->first_index : end_.index + 1),
      stored_(std::max(boot.image_in->last_index, end_.index)),
      durable_(stored_),
      hard_(boot.image_in->hard) {
  if (first_ > end_.index + 1)
    throw Error(CK_CORRUPT, "the store's log begins at index " + std::to_string(first_) +
                                ", and its snapshot ends at " + std::to_string(end_.index));
  if (mustRestore_) setMembers(applied_.members);
}

void Replica::load() {
  if (stage_ == Stage::Fresh) {
    stage_ = Stage::Waiting;
    context_.store->meta_get(
        context_.storeSelf, kDisputedName, context_.expect([this](const StoreResult& result) {
          if (!result.ok() && result.status != CK_NOT_FOUND)
            throw Error(result.status,
                        "the store's value " + std::string(kDisputedName) + ": " + result.text);
          disputed_ = result.ok();
          stage_ = Stage::Replaying;
        }));
  } else if (stage_ == Stage::Replaying && end_.index < stored_) {
    if (!hasRoom()) return;
    stage_ = Stage::Waiting;
    context_.store->read(context_.storeSelf, end_.index + 1, stored_ + 1, kReplayBytes,
                         context_.expect([this](const StoreResult& result) { replay(result); }));
  } else if (stage_ == Stage::Replaying) {
    // The bootstrapping node stores the first entry before the engine gets it. After a crash in between it
    // bootstraps the same cluster again, and not a second one that would find the prefix taken.
    if (founds_ && end_.index == 0) {
      std::string members = encode(soleMember(context_.self, 1));
      const Position at = end_.next(1, EntryType::Members, members);
      append({at, EntryType::Members, std::move(members)});
    }
    if (isAtOrigin()) anchor_ = end_.index;
    stage_ = Stage::Loaded;
    context_.again();
  }
}

void Replica::replay(const StoreResult& result) {
  if (!result.ok() || result.value0 == 0)
    throw Error(result.ok() ? CK_CORRUPT : result.status,
                "the log cannot be read at index " + std::to_string(end_.index + 1) + ": " + result.text);
  const auto* records = reinterpret_cast<const ck_log_entry*>(result.payload.bytes().data());
  for (const ck_log_entry* record = records; record != records + result.value0; ++record) {
    const EntryType type = typeOf(*record);
    append({end_.next(record->term, type, view(record->data)), type, std::string(view(record->data))});
  }
  stage_ = Stage::Replaying;
}

void Replica::restore() {
  mustRestore_ = false;
  restoring_ = true;
  const std::string config = encode(applied_);
  const ck_snap_meta meta = metaOf(applied_, config);
  context_.up->restore(context_.cx(), &meta, context_.expect([this](const StoreResult& result) {
    if (!result.ok()) throw Error(result.status, "the snapshot cannot be restored: " + result.text);
    restoring_ = false;
  }));
}

bool Replica::isAtOrigin() const {
  if (repairing_ || disputed_ || !isMember_) return false;
  return end_.index == 1 || ticket() != 0 ||
         (context_.local.restored && end_ == snapshot_ && members_.index == end_.index);
}

}  // namespace clusterkit::etcd
