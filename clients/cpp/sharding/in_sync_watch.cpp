#include "clients/cpp/sharding/in_sync_watch.hpp"

#include <algorithm>
#include <functional>

#include "clients/cpp/sharding/store_marks.hpp"

namespace clusterkit {

void InSyncWatch::needs(MemberId owner) {
  if (isClosed(owner) && !owners_[owner].busy) report(owner, Sync::Lost);
}

// Returns whether the owner may be reported without a wait. A closed store is listed as failing, and stays in
// sync only until a write needs it (rule ClosedStoreStaysWhole).
bool InSyncWatch::isClosed(MemberId owner) const {
  const StoreStatus *other = map_.storeOf(owner), *own = map_.storeOf(self_);
  const bool isOwnerFailing = other != nullptr && other->state == StoreState::Failing;
  // A primary that is failing itself must not become the only in-sync owner.
  const bool isSelfRunning = own != nullptr && own->state == StoreState::Running;
  return isOwnerFailing && isSelfRunning;
}

void InSyncWatch::tick(const Ticks& waits) {
  reportLate(countSilence(waits));
  probeOutOfSyncOwners();
}

// Returns the owners that have delayed writes for kStoreTimeoutTicks.
Owners InSyncWatch::countSilence(const Ticks& waits) {
  // An owner's silence is forgotten once no write has waited for it for as long.
  for (auto& [member, owner] : owners_) {
    owner.idleTicks = waits.contains(member) ? 0 : std::min(owner.idleTicks + 1, kStoreTimeoutTicks);
    if (owner.idleTicks == kStoreTimeoutTicks) owner.silentTicks = 0;
  }
  Owners late;
  for (const auto& [member, longestWait] : waits) {
    needs(member);
    // Silence adds up over writes that each expire sooner. A single write can also wait too long, while the
    // owner responds to others.
    const bool isSilent = ++owners_[member].silentTicks >= kStoreTimeoutTicks;
    const bool delaysOneWrite = longestWait >= kStoreTimeoutTicks;
    if (isSilent || delaysOneWrite) late.push_back(member);
  }
  return late;
}

// Writes continue without an owner that is reported (rule OutOfSyncOwnerDoesNotCount). Owners that are
// catching up go first, and the others wait for a later tick. At the report of the last in-sync replica, the
// cluster then knows that this primary reaches nobody, and replaces it instead (rule IsolatedPrimaryLeaves).
void InSyncWatch::reportLate(Owners late) {
  const auto catchesUp = [this](MemberId member) { return isCatchingUp(member); };
  if (std::ranges::any_of(late, catchesUp)) std::erase_if(late, std::not_fn(catchesUp));
  for (const MemberId member : late)
    if (!owners_[member].busy) report(member, Sync::Lost);
}

void InSyncWatch::probeOutOfSyncOwners() {
  for (std::uint32_t p = 0; p < map_.partitions.size(); ++p) {
    if (map_.partitions[p].primary != self_) continue;
    for (const MemberId member : map_.partitions[p].outOfSync) {
      const Owner& owner = owners_[member];
      if (!owner.busy && owner.backoff.isOver(loop_.now())) probe(member, PartitionId(p));
    }
  }
}

bool InSyncWatch::isCatchingUp(MemberId owner) const {
  for (std::size_t p = 0; p < map_.partitions.size(); ++p)
    if (map_.partitions[p].primary == self_ && map_.partitions[p].orderFor(owner)) return true;
  return false;
}

void InSyncWatch::report(MemberId owner, Sync sync) {
  owners_[owner].busy = true;
  const bool inSync = sync == Sync::Regained;
  const bool isExpected = inSync || isClosed(owner);
  ports_.report(ReportOwnerSync{self_, owner, inSync}, lifetime_.guard([=, this](bool accepted) {
    Owner& known = owners_[owner];
    known.busy = false;
    if (!accepted) return;
    known.silentTicks = 0;
    if (isExpected) return;
    known.backoff.failed(loop_.now());
    ports_.log().warn(
        "store_out_of_sync",
        {{"node", map_.idOf(owner)}, {"effect", "writes continue without it, or with another primary"}});
  }));
}

void InSyncWatch::probe(MemberId owner, PartitionId partition) {
  owners_[owner].busy = true;
  const StoreRequest request{.kind = StoreRequest::Kind::Read,
                             .partition = partition,
                             .epoch = map_.partitions[partition.value].epoch,
                             .key = markKey(partition),
                             .cluster = map_.cluster};
  ports_.send(owner, request, lifetime_.guard([this, owner](const std::optional<StoreReply>& reply) {
    owners_[owner].busy = false;
    if (reply && reply->code == StoreReply::Code::Done) report(owner, Sync::Regained);
  }));
}

}  // namespace clusterkit
