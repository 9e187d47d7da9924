#include "cluster/codec/snapshot.hpp"
#include "cluster/codec/snapshot_format.hpp"
#include "cluster/model/consul_values.hpp"

namespace clusterkit {
namespace {

void append(std::string& out, int field, const auto& record) {
  const auto table = fields::tableFor(record);
  const std::size_t size = table.size(record);
  const fields::Tag tag = fields::makeTag(static_cast<std::size_t>(field), fields::WireType::Bytes);
  const auto length = static_cast<std::uint32_t>(fields::sizeWithLength(tag, size));
  out.append(reinterpret_cast<const char*>(&length), kSnapshotLengthBytes).append(length, '\0');
  auto* const end = reinterpret_cast<std::uint8_t*>(out.data()) + out.size();
  table.write(record, fields::writeLength(tag, size, end - length));
}

// Each gives a function that appends the next record, and is false when there is none left.
template <class Each, class V>
auto recordsOf(const PersistentMap<V>& map) {
  return [cursor = map.begin()](std::string& out) mutable {
    if (!cursor) return false;
    append(out, Each::field, recordOf(*cursor));
    ++cursor;
    return true;
  };
}
template <class Each>
auto recordsOf(const std::shared_ptr<const PartitionMap>& map) {
  return [&map = *map, next = std::uint32_t{0}](std::string& out) mutable {
    if (next == map.partitionCount()) return false;
    const PartitionId partition(next++);
    const auto owners = map.ownersOf(partition);
    append(out, Each::field,
           PartitionRecord{partition, {owners.begin(), owners.end()}, map.epochOf(partition)});
    return true;
  };
}
template <class Each>
auto recordsOf(const EventWindow& events) {
  return [&events, next = events.oldest()](std::string& out) mutable {
    if (!events.contains(next)) return false;
    append(out, Each::field, events.recordOf(next));
    next = EventSeq(next.value + 1);
    return true;
  };
}
template <class Each>
auto recordsOf(const PersistentMap<OlderEvent>& events) {
  return [cursor = events.begin()](std::string& out) mutable {
    if (!cursor) return false;
    append(out, Each::field, std::string_view(cursor->value.record));
    ++cursor;
    return true;
  };
}

SnapshotHeader headerOf(const ClusterState& state) {
  SnapshotHeader header;
  static_cast<StateHeader&>(header) = state;
  if (state.exists()) header.founded = *state.facts;
  header.mapEpoch = state.mapEpoch();
  if (state.level >= kConsulIndexLevel) {
    header.consulChangedAt = state.consulIndex.changedAt;
    header.consulForgottenAt = state.consulIndex.forgottenAt;
    for (const auto& entry : state.consulIndex.deletedAt)
      header.consulDeletions.push_back({entry.key, entry.value});
  }
  return header;
}

}  // namespace

SnapshotWriter::SnapshotWriter(ClusterState state)
    : state_(std::make_shared<const ClusterState>(std::move(state))) {
  Collections::forEach(
      [this]<class Each>() { sections_.emplace_back(recordsOf<Each>(*state_.*Each::member)); });
}

std::string SnapshotWriter::next(std::size_t targetBytes) {
  std::string out;
  if (records_ == 0) {
    out = kSnapshotMagic;
    append(out, kHeaderField, headerOf(*state_));
    ++records_;
  }
  while (section_ < sections_.size() && (out.empty() || out.size() < targetBytes)) {
    if (sections_[section_](out))
      ++records_;
    else
      ++section_;
  }
  if (section_ == sections_.size()) {  // once: then it goes beyond them
    append(out, kTrailerField, SnapshotTrailer{records_, stateHash(*state_)});
    ++section_;
  }
  return out;
}

std::string writeSnapshot(const ClusterState& state) {
  SnapshotWriter writer(state);
  std::string all;
  for (std::string piece = writer.next(1 << 20); !piece.empty(); piece = writer.next(1 << 20)) all += piece;
  return all;
}

}  // namespace clusterkit
