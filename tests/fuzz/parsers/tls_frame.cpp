// Splits a stream of the TLS transport into frames. The first byte sets the size of each read.
#include <utility>
#include <vector>

#include "fuzz/input.hpp"
#include "fuzz/require.hpp"
#include "plugins/transport-tls/frame.hpp"

namespace clusterkit::tls_transport {
namespace {

using fuzz::require;

using Frames = std::vector<std::pair<FrameKind, std::string>>;

bool isWanted(FrameKind kind, std::size_t size) {
  return kind <= FrameKind::Pong && size <= kLargestGreeting;
}

struct Collector : FrameReader::Handler {
  bool wants(FrameKind kind, std::size_t size) override { return isWanted(kind, size); }
  void take(FrameKind kind, std::string payload) override { frames.emplace_back(kind, std::move(payload)); }
  Frames frames;
};

Frames expectedFrames(fuzz::Input input) {
  Frames frames;
  while (fuzz::Input(input).take(kFrameHead).size() == kFrameHead) {
    const FrameKind kind{input.byte()};
    const std::size_t size = input.number(4);
    const std::string_view payload = input.take(size);
    if (payload.size() == size && isWanted(kind, size)) frames.emplace_back(kind, payload);
  }
  return frames;
}

void checkStream(fuzz::Input input) {
  const std::size_t readSize = 1U + input.byte();
  const Frames expected = expectedFrames(input);
  FrameReader reader;
  Collector collector;
  while (!input.empty()) reader.feed(input.take(readSize), collector);
  require(collector.frames == expected, "the frames agree with the model");
  for (const auto& [kind, payload] : expected) {
    const auto greeting = parseGreeting(payload);
    if (!greeting) continue;
    require(greeting->from != 0 && greeting->lane < CK_LANE_COUNT, "a greeting names a sender and a lane");
    require(payload.starts_with(frameOf(kind, *greeting).substr(kFrameHead)), "a greeting round-trips");
  }
}

}  // namespace
}  // namespace clusterkit::tls_transport

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace clusterkit;
  tls_transport::checkStream({data, size});
  return 0;
}
