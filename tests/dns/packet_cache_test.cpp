#include "dns/packet_cache.hpp"

#include <gtest/gtest.h>

namespace clusterkit::dns {
namespace {

class DnsPacketCache : public testing::Test {
 protected:
  // An answer is the question and the number of answers that were made.
  std::string ask(const std::string& question, bool udp = true, std::uint64_t changedAt = 1) {
    const auto make = [&] { return question + " " + std::to_string(++made_); };
    return cache_.answer(question, udp, LogIndex(changedAt), make).value();
  }

  PacketCache cache_;
  int made_ = 0;
};

TEST_F(DnsPacketCache, ARepeatedQuestionGetsTheSameAnswerWithItsOwnId) {
  EXPECT_EQ(ask("01web"), "01web 1");
  EXPECT_EQ(ask("02web"), "02web 1");
  EXPECT_EQ(ask("03WEB"), "03WEB 2") << "an answer repeats the case";
  EXPECT_EQ(ask("04web", false), "04web 3") << "TCP takes more";
}

TEST_F(DnsPacketCache, AChangeOfTheZoneCountsAtOnce) {
  ask("01web");
  EXPECT_EQ(ask("02web", true, 2), "02web 2");
}

TEST_F(DnsPacketCache, QuestionsThatNeverRepeatDoNotMakeItGrow) {
  ask("01web");
  const std::string padding(4096, 'x');
  for (std::size_t i = 0; i <= PacketCache::kCapacity / padding.size(); ++i) ask(padding + std::to_string(i));
  EXPECT_NE(ask("02web"), "02web 1");
}

TEST_F(DnsPacketCache, WhatGetsNoAnswerGetsNoneTheSecondTime) {
  for (const char* packet : {"", "x", "01web", "01web"})
    EXPECT_FALSE(cache_.answer(packet, true, LogIndex(1), [] { return std::nullopt; }));
}

}  // namespace
}  // namespace clusterkit::dns
