#include "dns/packet_cache.hpp"

#include <gtest/gtest.h>

namespace clusterkit::dns {
namespace {

class DnsPacketCache : public testing::Test {
 protected:
  DnsPacketCache() {
    cache_.follow(LogIndex(1));
    cache_.keep("01web", true, {"reply"}, MonotonicTime(Duration(10)));
  }
  bool has(const std::string& asked, bool udp = true, int now = 9) const {
    return cache_.find(asked, udp, MonotonicTime(Duration(now))) != nullptr;
  }

  PacketCache cache_;
};

TEST_F(DnsPacketCache, HasTheReplyForTheSameQuestionWithAnyId) {
  EXPECT_TRUE(has("02web"));
  EXPECT_FALSE(has("03WEB")) << "an answer repeats the case";
  EXPECT_FALSE(has("04web", false)) << "TCP takes more";
  EXPECT_FALSE(has("") || has("x"));
}

TEST_F(DnsPacketCache, AChangeOfTheZoneCountsAtOnce) {
  cache_.follow(LogIndex(1));
  EXPECT_TRUE(has("02web"));
  cache_.follow(LogIndex(2));
  EXPECT_FALSE(has("02web"));
}

TEST_F(DnsPacketCache, AReplyEndsWithTheAddressesOfItsHosts) { EXPECT_FALSE(has("02web", true, 10)); }

TEST_F(DnsPacketCache, QuestionsThatNeverRepeatDoNotMakeItGrow) {
  const std::string padding(4096, 'x');
  for (std::size_t i = 0; i <= PacketCache::kCapacity / padding.size(); ++i)
    cache_.keep(padding + std::to_string(i), true, {}, MonotonicTime::max());
  EXPECT_FALSE(has("02web"));
}

}  // namespace
}  // namespace clusterkit::dns
