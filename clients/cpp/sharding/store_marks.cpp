#include "clients/cpp/sharding/store_marks.hpp"

#include <Poco/Exception.h>
#include <Poco/URI.h>

#include <algorithm>
#include <charconv>
#include <stdexcept>

#include "base/text.hpp"

namespace clusterkit {
namespace {

constexpr std::size_t kMarkParts = 7;

std::string escaped(const NodeId& id) {
  std::string text;
  Poco::URI::encode(id, "/,", text);
  return text;
}

NodeId unescaped(const std::string& text) {
  NodeId id;
  Poco::URI::decode(text, id);
  return id;
}

std::string listOf(const std::vector<NodeId>& ids) {
  std::string text;
  for (const NodeId& id : ids) text += (text.empty() ? "" : ",") + escaped(id);
  return text;
}

std::vector<NodeId> parseIds(const std::string& list) {
  std::vector<NodeId> ids;
  for (const std::string& id : splitTrimmed(list, ','))
    if (!id.empty()) ids.push_back(unescaped(id));
  return ids;
}

template <class Number>
bool readNumber(std::string_view text, Number& number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size();
}

}  // namespace

std::string markKey(PartitionId partition) { return "clusterkit.mark." + std::to_string(partition.value); }

std::string markText(const StoredMark& stored) {
  const PartitionMark& mark = stored.mark;
  return hex64(mark.cluster.value) + "/" + std::to_string(stored.partitionCount) + "/" +
         std::to_string(mark.epoch.value) + "/" + std::string(toString(mark.holding)) + "/" +
         escaped(stored.author) + "/" + listOf(mark.whole) + "/" + listOf(mark.filling);
}

std::optional<StoredMark> parseMark(PartitionId partition, std::string_view text) try {
  const std::vector<std::string> parts = splitTrimmed(text, '/');
  if (parts.size() < kMarkParts) return std::nullopt;
  const ClusterId cluster(parseHex64(parts[0]).value_or(0));
  const auto holding = parseHolding(parts[3]);
  StoredMark stored{
      {partition, cluster, {}, parseIds(parts[5]), holding.value_or(Holding::Partial), parseIds(parts[6])},
      0,
      unescaped(parts[4])};
  if (!cluster || !holding || !readNumber(parts[1], stored.partitionCount) ||
      !readNumber(parts[2], stored.mark.epoch.value))
    return std::nullopt;
  return stored;
} catch (const Poco::SyntaxException&) {
  return std::nullopt;
}

// Decides what the store claims to hold of each partition (protocol.md, "Marks").
void StoreMarks::readAll() {
  std::vector<std::optional<StoredMark>> marks(map_.partitions.size());
  unreadable_ = false;
  for (std::uint32_t p = 0; p < marks.size(); ++p) {
    const PartitionId partition(p);
    try {
      const auto value = data_.unwatched().read(partition, markKey(partition));
      if (value) marks[p] = parseMark(partition, value->version.writer);
    } catch (const std::exception& error) {
      data_.logThrown("read", partition, error.what());
      // An application that rejects the keys of marks fails at the first one, and runs without marks. Any
      // other failure is a fault, and a list with only some marks would hide data from the cluster.
      const bool mayRejectMarks = p == 0 && !storesMarks_;
      if (!mayRejectMarks) throw;
      unreadable_ = true;
      break;
    }
    if (!marks[p]) continue;
    storesMarks_ = true;
    // A mark of another node came with a copy, which may have ended halfway.
    const bool isCopied = marks[p]->author != map_.idOf(self_);
    if (isCopied) marks[p]->mark.holding = Holding::Partial;  // rule CopiedMarkIsPartial
  }
  marks_ = std::move(marks);
  if (mustMarkPartial_) markAllPartial();
}

bool StoreMarks::areReadableAgain() try {
  if (unreadable_) data_.unwatched().read(PartitionId(0), markKey(PartitionId(0)));
  return unreadable_;
} catch (const std::exception&) {
  return false;  // The failure is the same as before, and was logged then.
}

MarkList StoreMarks::list() const {
  MarkList list;
  for (const auto& stored : marks_) {
    if (!stored) continue;
    list.add(stored->mark);
    if (stored->mark.hasData() || list.partitionCount == 0) list.partitionCount = stored->partitionCount;
  }
  return list;
}

bool StoreMarks::hasOwn() const {
  const NodeId self = map_.idOf(self_);
  return std::ranges::any_of(marks_,
                             [&self](const auto& stored) { return stored && stored->author == self; });
}

const PartitionMark* StoreMarks::find(PartitionId partition) const {
  const auto& stored = marks_[partition.value];
  return stored ? &stored->mark : nullptr;
}

StoredMark StoreMarks::markForCurrentEpoch(PartitionId partition, Holding holding) const {
  const PartitionOwnership& now = map_.partitions[partition.value];
  StoredMark stored{{partition, map_.cluster, now.epoch, {}, holding},
                    static_cast<std::uint32_t>(map_.partitions.size()),
                    map_.idOf(self_)};
  for (const MemberId owner : now.whole) stored.mark.whole.push_back(map_.idOf(owner));
  for (const FillingOwner& copier : now.filling) stored.mark.filling.push_back(map_.idOf(copier.member));
  return stored;
}

bool StoreMarks::isCurrent(PartitionId partition) const {
  const PartitionMark* known = find(partition);
  const PartitionMark now = markForCurrentEpoch(partition, Holding::Complete).mark;
  if (known == nullptr) return false;
  // The epoch may be older. mark() renews it before the store acts in a new one (rule MarkBeforeNewEpoch).
  const bool hasSameOwners = std::ranges::is_permutation(known->whole, now.whole) &&
                             std::ranges::is_permutation(known->filling, now.filling);
  return known->cluster == now.cluster && known->holding == Holding::Complete && hasSameOwners;
}

void StoreMarks::mark(PartitionId partition, Holding holding) {
  const PartitionMark* known = find(partition);
  const bool isThere = known != nullptr && known->epoch == map_.partitions[partition.value].epoch &&
                       known->cluster == map_.cluster && known->holding == holding;
  if (!isThere) write(markForCurrentEpoch(partition, holding));
}

bool StoreMarks::tryToMark(PartitionId partition) try {
  mark(partition);
  return true;
} catch (const std::exception&) {
  return false;
}

void StoreMarks::assumePartial(PartitionId partition) {
  if (partition.value >= marks_.size()) return;
  if (auto& stored = marks_[partition.value]) stored->mark.holding = Holding::Partial;
}

// Each mark keeps its epoch and owners, so it still shows the cluster which stores had the newest data.
void StoreMarks::markAllPartial() {
  for (auto stored : marks_) {
    if (!stored || stored->mark.holding != Holding::Complete) continue;
    stored->mark.holding = Holding::Partial;
    write(*stored);
  }
  mustMarkPartial_ = unreadable_;
}

void StoreMarks::renewOne() {
  const auto found = std::ranges::find_if(marks_, [](const auto& stored) { return stored.has_value(); });
  if (found != marks_.end() && storesMarks_) write(StoredMark(**found));
}

// The mark's version only has to be high enough for `keep` to accept it.
void StoreMarks::write(const StoredMark& stored) {
  const PartitionId partition = stored.mark.partition;
  const std::string key = markKey(partition);
  if (areReadableAgain())
    throw std::runtime_error("the store could not be read at its start, and starts again");
  if (unreadable_) return;
  try {
    const auto before = data_.unwatched().read(partition, key);
    const std::uint64_t epoch = std::max(stored.mark.epoch.value, before ? before->version.epoch : 0);
    const std::uint64_t number = before ? before->version.number + 1 : 1;
    data_.unwatched().keep(partition, key, {{epoch, number, markText(stored)}, std::nullopt});
    storesMarks_ = true;
  } catch (const std::exception& error) {
    if (storesMarks_) {
      data_.keepFailed(partition, error.what());
      throw;
    }
    data_.logThrown("keep", partition, error.what());
  }
  marks_[partition.value] = stored;
}

}  // namespace clusterkit
