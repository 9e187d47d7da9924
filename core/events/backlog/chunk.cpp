#include "events/backlog/chunk.hpp"

#include <utility>

#include "base/siphash.hpp"
#include "base/text.hpp"
#include "cluster/codec/event_codec.hpp"

namespace clusterkit {
namespace {

constexpr std::size_t kRecordLengthBytes = 4;

std::string chunkHeader(const ChunkRange& range, std::string_view records) {
  return "ckbacklog1 " + hex64(sipHash({sipHash({}, chunkName(range))}, records)) + '\n';
}

}  // namespace

std::string chunkName(const ChunkRange& range) {
  return hex64(range.after.value) + '-' + hex64(range.upTo.value) + '-' + hex64(range.cluster.value);
}

std::optional<ChunkRange> parseChunkName(std::string_view name) {
  const std::vector<std::string> parts = splitTrimmed(name, '-');
  if (parts.size() != 3) return std::nullopt;
  const auto part = [&parts](std::size_t i) { return parseHex64(parts[i]).value_or(0); };
  const ChunkRange range{EventSeq(part(0)), EventSeq(part(1)), ClusterId(part(2))};
  if (range.after >= range.upTo || chunkName(range) != name) return std::nullopt;
  return range;
}

void appendChunkRecord(std::string& records, std::string_view event) {
  for (std::size_t i = 0; i < kRecordLengthBytes; ++i) records += static_cast<char>(event.size() >> (8 * i));
  records += event;
}

std::string sealChunk(const ChunkRange& range, std::string_view records) {
  return chunkHeader(range, records).append(records);
}

std::optional<std::string_view> unsealChunk(const ChunkRange& range, std::string_view file) {
  const std::string_view records = file.substr(file.find('\n') + 1);
  if (!file.starts_with(chunkHeader(range, records))) return std::nullopt;
  return records;
}

std::optional<std::deque<ClusterEvent>> decodeChunkRecords(const ChunkRange& range,
                                                           std::string_view records) {
  std::deque<ClusterEvent> events;
  for (EventSeq last = range.after; !records.empty(); last = events.back().seq) {
    if (records.size() < kRecordLengthBytes) return std::nullopt;
    std::size_t length = 0;
    for (std::size_t i = 0; i < kRecordLengthBytes; ++i)
      length |= std::size_t{static_cast<unsigned char>(records[i])} << (8 * i);
    records.remove_prefix(kRecordLengthBytes);
    ClusterEvent& event = events.emplace_back();
    if (length > records.size() || !readEvent(records.substr(0, length), event)) return std::nullopt;
    if (event.seq <= last || event.seq > range.upTo) return std::nullopt;
    records.remove_prefix(length);
  }
  return events;
}

}  // namespace clusterkit
