#include "cluster/model/partition_copies.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {
namespace {

bool has(const Owners& members, MemberId member) {
  return std::find(members.begin(), members.end(), member) != members.end();
}

// InSyncRank orders the in-sync owners by how likely each is to serve next. The best comes first. An owner
// that is up beats one that is not, and among equals, the one that has been seen to work wins.
enum class InSyncRank : std::uint8_t { NotOutgoing, UpAndVerified, UpOnly, VerifiedOnly, Neither };

}  // namespace

PartitionCopies::PartitionCopies(std::span<const MemberId> owners, const CopiesRecord* record,
                                 Succession succession)
    : succession_(succession),
      owners_(owners.begin(), owners.end()),
      whole_(record ? record->whole : owners_) {
  if (record == nullptr) return;
  earlier_ = record->earlier;
  unconfirmed_ = record->unconfirmed;
  filling_ = record->filling;
  unwritten_ = record->unwritten;
  isolated_ = record->isolated;
  outgoing_ = record->outgoing;
  emptied_ = record->emptied;
}

bool PartitionCopies::owns(MemberId member) const { return has(owners_, member); }
bool PartitionCopies::isWhole(MemberId member) const { return has(whole_, member); }
bool PartitionCopies::wasInSync(MemberId member) const { return isWhole(member) || has(earlier_, member); }

bool PartitionCopies::takesWrites(MemberId member) const {
  return isWhole(member) || std::ranges::count(filling_, member, &FillingOwner::member) > 0;
}

MemberId PartitionCopies::sourceForMove(const Owners& target) const {
  const auto stays = [&target](MemberId member) { return has(target, member); };
  const auto departing = std::ranges::find_if_not(whole_, stays);
  if (departing == whole_.end() || std::ranges::any_of(filling_, stays, &FillingOwner::member))
    return source();
  return *departing;
}

void PartitionCopies::listFirst(const Owners& members) {
  std::stable_partition(owners_.begin(), owners_.end(), [&](MemberId owner) { return has(members, owner); });
}

void PartitionCopies::setSource(MemberId member) {
  if (const auto at = std::ranges::find(whole_, member); at != whole_.end())
    std::rotate(whole_.begin(), at, at + 1);
}

MemberId PartitionCopies::awaitedSuccessor() const {
  if (emptied_) return emptied_;
  return whole_.empty() && !earlier_.empty() ? earlier_.back() : MemberId();
}

bool PartitionCopies::hasLastCopy(MemberId member) const {
  return whole_ == Owners{member} || member == awaitedSuccessor();
}

// The owner that was in sync most recently lacks the fewest writes. The next best is one that has begun to
// copy.
MemberId PartitionCopies::bestSuccessor(const IsUp& isUp) const {
  if (const auto successor = std::find_if(earlier_.rbegin(), earlier_.rend(), isUp);
      successor != earlier_.rend())
    return *successor;
  const auto copier = std::ranges::find_if(filling_, isUp, &FillingOwner::member);
  return copier != filling_.end() ? copier->member : MemberId();
}

std::optional<CopiesRecord> PartitionCopies::record(PartitionId partition) const {
  if (whole_.size() == owners_.size() && !unwritten_ && !hasOutgoing()) return std::nullopt;
  CopiesRecord record{partition, whole_, filling_, earlier_, unconfirmed_, unwritten_};
  if (!whole_.empty() && owns(isolated_) && isolated_ != owners_.front()) record.isolated = isolated_;
  record.outgoing = outgoing_;
  record.emptied = emptied_;
  return record;
}

// Without an in-sync owner there is nothing to copy, and nobody may accept writes.
void PartitionCopies::fill(MemberId member, LogIndex order) {
  away(member);
  if (!whole_.empty() || succession_ == Succession::Anybody) filling_.push_back({member, order});
}

void PartitionCopies::fillOthers(LogIndex order) {
  filling_.clear();
  for (const MemberId owner : owners_)
    if (!isWhole(owner)) fill(owner, order);
}

void PartitionCopies::forget(MemberId member) {
  if (member == isolated_) isolated_ = {};
  if (member == emptied_) emptied_ = {};
  std::erase(earlier_, member);
  std::erase(unconfirmed_, member);
}

void PartitionCopies::add(const Owners& members, LogIndex order) {
  for (const MemberId member : members) {
    if (owns(member)) continue;
    owners_.push_back(member);
    fill(member, order);
  }
  if (whole_.empty()) replaceLastWhole(order);
}

void PartitionCopies::away(MemberId member) {
  std::erase_if(filling_, [member](const FillingOwner& f) { return f.member == member; });
}

void PartitionCopies::fallBehind(MemberId member) {
  away(member);
  if (whole_.size() > 1 && std::erase(whole_, member) > 0) earlier_.push_back(member);
}

void PartitionCopies::replaceIsolatedPrimary(MemberId successor) {
  isolated_ = owners_.front();
  listFirst({successor});
  setSource(successor);
}

// An owner that returns has missed writes, and must copy (rule DownOwnerIsNotWhole), unless it has stayed in
// sync: no write was acknowledged without it then. An owner that has lost its data counts as never having
// been in sync, so that nobody copies from it (rule IncompleteStoreIsNotWhole).
void PartitionCopies::returned(MemberId member, StoredData data, LogIndex order) {
  if (!owns(member)) return;
  // If the partition is unwritten, even an empty store has every write.
  const bool hasLostData = data == StoredData::Incomplete && !unwritten_;
  if (hasLostData) {
    if (hasLastCopy(member)) admitLoss();
    forget(member);
    const bool wasLastInSync = std::erase(whole_, member) > 0 && whole_.empty();
    // Running copies have lost their source. With Succession::Anybody, their owners remain candidates.
    if (wasLastInSync && succession_ == Succession::Proven) filling_.clear();
    if (whole_.empty()) replaceLastWhole(order);
  }
  if (isWhole(member)) return;
  fill(member, order);
}

void PartitionCopies::replace(MemberId old, MemberId member, LogIndex order) {
  for (Owners* some : {&owners_, &whole_, &earlier_, &unconfirmed_}) std::ranges::replace(*some, old, member);
  if (emptied_ == old) emptied_ = member;
  away(old);
  if (!unwritten_ && std::erase(whole_, member) > 0) {
    earlier_.push_back(member);
    if (whole_.empty()) filling_.clear();
  }
  if (has(earlier_, member) && !has(unconfirmed_, member))
    unconfirmed_.push_back(member);  // rule NewDirectoryNeedsMarks
  if (!isWhole(member)) fill(member, order);
}

// rule LostDataIsAwaited: the volume may just not be mounted. Running copies have lost their source.
void PartitionCopies::awaitData(MemberId member) {
  forget(member);
  whole_.clear();
  filling_.clear();
  emptied_ = member;
}

void PartitionCopies::confirm(MemberId member, LogIndex order) {
  if (member == emptied_) earlier_.push_back(std::exchange(emptied_, {}));
  std::erase(unconfirmed_, member);
  if (whole_.empty()) replaceLastWhole(order);
}

// Chooses a successor when the data of the last in-sync owner is gone or unconfirmed. That is the owner that
// was in sync most recently, even if it is down, because any other lacks more writes
// (docs/reference/failover.md, "Offline partitions"). If there is none, no owner is in sync until a gathering
// or a promotion chooses one.
void PartitionCopies::replaceLastWhole(LogIndex order) {
  if (succession_ == Succession::Proven) {
    if (earlier_.empty() || emptied_) return;
    if (has(unconfirmed_, earlier_.back())) return;  // rule NewDirectoryNeedsMarks
    whole_ = {earlier_.back()};
    earlier_.pop_back();
    return fillOthers(order);
  }
  // Below feature level 2, the state cannot express a partition without an in-sync owner, so any owner will
  // do.
  if (owners_.empty()) return;
  const MemberId best = bestSuccessor([](MemberId) { return true; });
  promote(best ? best : owners_.front(), order);
}

bool PartitionCopies::report(MemberId member, LogIndex order) {
  const auto meant = [&](const FillingOwner& f) {
    return f.member == member && f.order == order;  // rule ReportMatchesCopyOrder
  };
  if (std::none_of(filling_.begin(), filling_.end(), meant)) return false;
  away(member);
  forget(member);
  whole_.push_back(member);
  if (isWhole(isolated_)) fallBehind(isolated_);
  unwritten_ = false;
  return true;
}

void PartitionCopies::remove(const Owners& members, LogIndex order) {
  const bool wasServed = !whole_.empty();
  bool wasSource = false;
  for (const MemberId member : members) {
    wasSource = wasSource || isWhole(member) || has(earlier_, member);
    if (succession_ == Succession::Proven && hasLastCopy(member)) admitLoss();
    std::erase(owners_, member);
    std::erase(whole_, member);
    forget(member);
    away(member);
  }
  if (succession_ == Succession::Proven && wasServed && wasSource) {
    // A copy from a removed owner may be running, and would continue to read data that is being dropped.
    for (const FillingOwner& copier : std::vector(filling_))
      fill(copier.member, order);  // rule SourceWholeThroughoutCopy
  }
  if (whole_.empty()) replaceLastWhole(order);
}

void PartitionCopies::trustOnly(const Owners& members, LogIndex order) {
  trustNobody();
  whole_ = members;
  fillOthers(order);
}

Owners PartitionCopies::trustNobody() {
  earlier_.clear();
  unconfirmed_.clear();
  outgoing_.clear();
  filling_.clear();
  unwritten_ = false;
  emptied_ = {};
  return std::exchange(whole_, {});
}

void PartitionCopies::orderMerge(MemberId member, LogIndex order) {
  filling_.clear();
  if (member) filling_.push_back({member, order});
}

void PartitionCopies::promote(MemberId successor, LogIndex order) {
  const bool nobodyCopies = whole_.empty() && succession_ == Succession::Proven;
  earlier_.insert(earlier_.end(), whole_.begin(), whole_.end());
  forget(successor);
  away(successor);
  emptied_ = {};
  whole_ = {successor};
  if (nobodyCopies) fillOthers(order);
  admitLoss();
}

void PartitionCopies::markOutgoing(MemberId member) {
  if (isWhole(member) && !has(outgoing_, member)) outgoing_.push_back(member);
}

// rule ShrinkTowardAWorkingOwner: in a power cut, the owners are seen to fail one after another. If each left
// the in-sync set at once, the last one would remain alone, and it may be the machine that never returns.
void PartitionCopies::shrink(const IsUp& isUp, const IsUp& isKnownToWork, LogIndex order) {
  for (const MemberId member : whole_)
    if (!isUp(member)) markOutgoing(member);
  // The last in-sync owner has nobody to give way to (rule LastWholeOwnerStaysWhole).
  std::erase_if(outgoing_, [this](MemberId member) { return whole_.size() == 1 || !isWhole(member); });
  if (!hasOutgoing()) return;

  // The best owner comes first, and so is the source of copies meanwhile.
  const auto rank = [&](MemberId member) {
    if (!has(outgoing_, member)) return InSyncRank::NotOutgoing;
    if (isUp(member)) return isKnownToWork(member) ? InSyncRank::UpAndVerified : InSyncRank::UpOnly;
    return isKnownToWork(member) ? InSyncRank::VerifiedOnly : InSyncRank::Neither;
  };
  std::ranges::stable_sort(whole_, {}, rank);
  // The owners that are not outgoing would remain or, if all are outgoing, the best one.
  Owners remaining = whole_;
  remaining.resize(std::max<std::size_t>(whole_.size() - outgoing_.size(), 1));
  if (std::ranges::none_of(remaining, isKnownToWork)) return;

  whole_ = std::move(remaining);
  for (const MemberId member : std::exchange(outgoing_, {})) {
    if (isWhole(member)) continue;
    earlier_.push_back(member);
    if (isUp(member)) fill(member, order);
  }
}

void PartitionCopies::settle(const IsUp& isUp, MemberId preferred) {
  Owners up;
  std::copy_if(whole_.begin(), whole_.end(), std::back_inserter(up), isUp);
  if (hasOutgoing()) {
    // shrink() has kept the failed owners in sync. One of them is the primary only if it is the best owner
    // left.
    const bool staysPrimary = isWhole(owners_.front()) && !has(outgoing_, owners_.front());
    if (!has(up, preferred)) preferred = staysPrimary ? owners_.front() : source();
  } else if (!up.empty()) {
    // rule DownOwnerIsNotWhole: writes continue without the owners that are down. If all are down, nothing is
    // written, so they stay in sync (rule LastWholeOwnerStaysWhole).
    std::copy_if(whole_.begin(), whole_.end(), std::back_inserter(earlier_),
                 [&](MemberId m) { return !has(up, m); });
    whole_ = std::move(up);
  }
  if (succession_ == Succession::Proven)
    std::erase_if(filling_, [&isUp](const FillingOwner& f) { return !isUp(f.member); });
  choosePrimary(isUp, preferred);
}

// Only an in-sync owner may serve, so `preferred` counts only if it is one. Otherwise the first one is taken,
// which keeps the present primary if possible. If none is in sync, the partition is offline, and only names a
// live owner.
void PartitionCopies::choosePrimary(const IsUp& isUp, MemberId preferred) {
  const auto isCandidate = [&](MemberId owner) { return whole_.empty() ? isUp(owner) : isWhole(owner); };
  auto primary = std::find(owners_.begin(), owners_.end(), preferred);
  if (primary == owners_.end() || !isWhole(preferred)) primary = std::ranges::find_if(owners_, isCandidate);
  if (primary != owners_.end()) std::rotate(owners_.begin(), primary, primary + 1);
}

}  // namespace clusterkit
