// A file of a sink's backlog, and its name.
#include "events/backlog/chunk.hpp"

#include "cluster/codec/event_json.hpp"
#include "fuzz/require.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace clusterkit;
  using fuzz::require;
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  if (const auto named = parseChunkName(input))
    require(named->after < named->upTo && chunkName(*named) == input, "a name has one spelling");

  const ChunkRange range{EventSeq(1), EventSeq(1000), ClusterId(7)};
  if (const auto records = unsealChunk(range, input))
    require(sealChunk(range, *records) == input, "only a sealed file is accepted");
  // A fuzzer cannot guess the checksum, so the input also serves as the records.
  std::string file = sealChunk(range, input);
  require(unsealChunk(range, file) == input, "records round-trip");
  file[size * 31 % file.size()] ^= 1;
  require(!unsealChunk(range, file), "a flipped bit is noticed");

  EventSeq last = range.after;
  for (const ClusterEvent& event : decodeChunkRecords(range, input).value_or(std::deque<ClusterEvent>())) {
    require(event.seq > last && event.seq <= range.upTo, "events ascend within the range");
    require(eventJson(event).find('\n') == std::string::npos, "an event is one line");
    last = event.seq;
  }
  return 0;
}
