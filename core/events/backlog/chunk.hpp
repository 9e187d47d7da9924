// The format of one file of a sink's backlog. The functions are pure.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/model/event.hpp"

namespace clusterkit {

using SharedEvents = std::vector<std::shared_ptr<const ClusterEvent>>;

// A chunk has every event that its sink wanted in the range (after, upTo], which may be none.
struct ChunkRange {
  EventSeq after, upTo;
  ClusterId cluster;  // The cluster had this ID at `upTo`. A restore changes it, and reuses event numbers.

  friend auto operator<=>(const ChunkRange&, const ChunkRange&) = default;
};

std::string chunkName(const ChunkRange& range);
// Returns nothing unless chunkName() produces `name` for a range that is not empty.
std::optional<ChunkRange> parseChunkName(std::string_view name);

// Appends the result of encodeEvent() to the records of a chunk.
void appendChunkRecord(std::string& records, std::string_view event);
// Returns the content of the chunk's file.
std::string sealChunk(const ChunkRange& range, std::string_view records);
// Returns the records in `file`, or nothing if the file is damaged or belongs to another range.
std::optional<std::string_view> unsealChunk(const ChunkRange& range, std::string_view file);
// Returns the events without their IDs. Returns nothing unless all are valid, ascending and in the range.
std::optional<std::deque<ClusterEvent>> decodeChunkRecords(const ChunkRange& range, std::string_view records);

}  // namespace clusterkit
