#include "clients/cpp/sharding/in_sync_watch.hpp"

#include <algorithm>
#include <functional>

#include "clients/cpp/sharding/store_marks.hpp"

namespace clusterkit {

void InSyncWatch::needs(MemberId owner) {
  if (isClosed(owner) && !owners_[owner].busy) report(owner, false);
}

// A primary that is failing itself must not become the only in-sync owner.
bool InSyncWatch::isClosed(MemberId owner) const {
  const StoreStanding *other = map_.storeOf(owner), *own = map_.storeOf(self_);
  return other != nullptr && other->state == StoreState::Failing && own != nullptr &&
         own->state == StoreState::Running;
}

void InSyncWatch::tick(const Ticks& waits) {
  if (!map_.tracksStores) return;
  for (auto& [member, owner] : owners_) {
    owner.idleTicks = waits.contains(member) ? 0 : std::min(owner.idleTicks + 1, kStoreTimeoutTicks);
    if (owner.idleTicks == kStoreTimeoutTicks) owner.silentTicks = 0;
  }
  Owners late;
  for (const auto& [member, ticks] : waits) {
    needs(member);
    Owner& owner = owners_[member];
    if (std::max(++owner.silentTicks, ticks) >= kStoreTimeoutTicks) late.push_back(member);
  }
  // Owners that are catching up go first. At the report of the last in-sync replica, the cluster then knows
  // that this primary reaches nobody.
  const auto catchesUp = [this](MemberId member) { return isCatchingUp(member); };
  if (std::ranges::any_of(late, catchesUp)) std::erase_if(late, std::not_fn(catchesUp));
  for (const MemberId member : late)
    if (!owners_[member].busy) report(member, false);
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

void InSyncWatch::report(MemberId owner, bool inSync) {
  owners_[owner].busy = true;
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
    if (reply && reply->code == StoreReply::Code::Done) report(owner, true);
  }));
}

}  // namespace clusterkit
