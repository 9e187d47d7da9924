#include "frame.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <clusterkit/plugin.hpp>
#include <vector>

namespace clusterkit::tls_transport {
namespace {

struct Collector final : FrameReader::Handler {
  bool wants(FrameKind kind, std::size_t size) override { return kind == FrameKind::Message && size < 500; }
  void take(FrameKind, std::string payload) override { taken.push_back(std::move(payload)); }
  std::vector<std::string> taken;
};

std::string messageFrame(const std::string& bytes) {
  const ck_span part = span(bytes);
  return frameOf({sizeof(ck_message), CK_LANE_LOG, 1, 0, &part, 1}, bytes.size());
}

TEST(TlsFrames, AreReadAlikeWhereverTheBytesAreCut) {
  const std::string stream = messageFrame("one") + frameOf(FrameKind::Ping) +
                             messageFrame(std::string(600, 'x')) + messageFrame(std::string(300, 'y')) +
                             messageFrame("");
  for (const std::size_t piece : {1U, 2U, 5U, 7U, 300U, 10'000U}) {
    FrameReader reader;
    Collector collector;
    for (std::size_t at = 0; at < stream.size(); at += piece)
      reader.feed(std::string_view(stream).substr(at, piece), collector);
    EXPECT_THAT(collector.taken, testing::ElementsAre("one", std::string(300, 'y'), "")) << piece;
  }
}

TEST(TlsFrames, KeepTheirBytesBetweenVersions) {
  using namespace std::string_literals;
  EXPECT_EQ(messageFrame("ab"), "\3\2\0\0\0ab"s);
  EXPECT_EQ(frameOf(FrameKind::Hello, {1, 2, 0x0403, 2}),
            "\1\31\0\0\0"
            "\1\0\0\0\0\0\0\0"
            "\2\0\0\0\0\0\0\0"
            "\3\4\0\0\0\0\0\0"
            "\2"s);
}

TEST(TlsFrames, AGreetingMayGrowButNeedsASenderAndALane) {
  const auto payloadOf = [](const Greeting& greeting) {
    return frameOf(FrameKind::Hello, greeting).substr(kFrameHead);
  };
  const Greeting greeting{~std::uint64_t{0}, 2, 3, CK_LANE_BULK};
  EXPECT_EQ(parseGreeting(payloadOf(greeting) + "a later field"), greeting);
  EXPECT_FALSE(parseGreeting(payloadOf(greeting).substr(1)));
  EXPECT_FALSE(parseGreeting(payloadOf({0, 2, 3, CK_LANE_LOG})));
  EXPECT_FALSE(parseGreeting(payloadOf({1, 2, 3, CK_LANE_COUNT})));
}

}  // namespace
}  // namespace clusterkit::tls_transport
