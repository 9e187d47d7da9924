#include "dns/packet.hpp"

#include <set>

#include "packets.hpp"

namespace clusterkit::dns {
namespace {

const Name kWeb = labelsOf("web.service.consul");

std::string packetFor(const std::string& asked, const Answer& answer, bool udp = true,
                      std::uint64_t seed = 1) {
  const auto reply = answerPacket(asked, udp, [&answer](const Question&) { return answer; });
  return reply ? drawPacket(*reply, asked, seed) : "";
}

Answer addresses(char count) {
  Answer answer;
  for (char i = 0; i < count; ++i) answer.answers.push_back({kWeb, Type::A, std::string{10, 0, 0, i}});
  return answer;
}

// Their names differ in length. Every third one has no glue; that of the others holds its number.
Answer servers(int count) {
  Answer answer;
  for (int i = 0; i < count; ++i) {
    Record record{kWeb, Type::Srv, {}, labelsOf("host-" + std::to_string(i) + ".node.dc1.consul")};
    if (i % 3 != 0)
      record.glue = {std::string{10, 0, static_cast<char>(i / 100), static_cast<char>(i % 100)}};
    answer.answers.push_back(record);
  }
  return answer;
}

TEST(DnsPacket, AnAnswerRepeatsTheQuestionAndCompressesNames) {
  const std::string packet = packetFor(header(1, 1) + question("web.service.consul"), addresses(1));
  EXPECT_EQ(packet.substr(0, 2), "\x12\x34");
  EXPECT_EQ(packet.substr(12, 24), question("web.service.consul"));
  EXPECT_EQ(packet.size(), 12U + 24 + 16) << "the name of the record is two bytes";
}

TEST(DnsPacket, WhatDoesNotFitIsCutAfterWholeRecords) {
  const std::string asked = header(1, 1) + question("web.service.consul");
  const std::string cut = packetFor(asked, addresses(30));
  EXPECT_TRUE(isCut(cut));
  EXPECT_LE(cut.size(), 512U);
  EXPECT_EQ(parseRecords(cut).size(), 29U);
  const std::string large =
      packetFor(header(1, 1, 1) + question("web.service.consul") + edns(1232), addresses(30));
  for (const std::string& whole : {packetFor(asked, addresses(30), false), large}) {
    EXPECT_FALSE(isCut(whole));
    EXPECT_EQ(parseRecords(whole).size(), 30U);
  }
  EXPECT_TRUE(large.ends_with(edns(4096)));
}

TEST(DnsPacket, ACutAnswerHasTheSameServersInAnotherOrderEachTime) {
  std::set<std::vector<ReadRecord>> orders;
  std::set<std::set<ReadRecord>> sets;
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    const auto records = parseRecords(
        packetFor(header(1, 1) + question("web.service.consul", Type::Srv), servers(50), true, seed));
    orders.insert(records);
    sets.emplace(records.begin(), records.end());
  }
  EXPECT_EQ(orders.size(), 20U);
  EXPECT_EQ(sets.size(), 1U);
}

TEST(DnsPacket, GlueThatDoesNotFitIsLeftOutWithoutCuttingTheAnswer) {
  const std::string packet = packetFor(header(1, 1) + question("web.service.consul", Type::Srv), servers(10));
  EXPECT_FALSE(isCut(packet));
  EXPECT_EQ(parseRecords(packet).size(), 10U);
  EXPECT_EQ(parseRecords(packet, &ldns_pkt::_additional).size(), 3U);
}

// The largest sizes lie beyond the 16 KiB that a pointer reaches.
TEST(DnsPacket, GlueKeepsItsNameWhenTheServersChangePlaces) {
  for (const int count : {2, 50, 370, 380, 900}) {
    const std::string packet =
        packetFor(header(1, 1) + question("web.service.consul", Type::Srv), servers(count), false);
    EXPECT_EQ(parseRecords(packet).size(), static_cast<std::size_t>(count));
    const auto glue = parseRecords(packet, &ldns_pkt::_additional);
    EXPECT_EQ(glue.size(), static_cast<std::size_t>(2 * count / 3));
    for (const ReadRecord& one : glue)
      EXPECT_EQ(one.owner,
                labelsOf("host-" + std::to_string(100 * one.data[2] + one.data[3]) + ".node.dc1.consul"));
  }
}

TEST(DnsPacket, AnAliasStaysBeforeItsAddressesAndAlternativesComeOneAtATime) {
  const Name alias = labelsOf("alias.service.consul");
  const std::string asked = header(1, 1, 1) + question("alias.service.consul") + edns(512);
  Answer chain = addresses(5);
  chain.answers.insert(chain.answers.begin(), {alias, Type::Cname, {}, kWeb});
  Answer choice;
  for (int i = 0; i < 100; ++i)
    choice.answers.push_back({alias, Type::Cname, {}, {std::to_string(i), "example"}});
  std::set<ReadRecord> chosen;
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    const auto records = parseRecords(packetFor(asked, chain, true, seed));
    EXPECT_EQ(records.at(0), (ReadRecord{alias, wireName(kWeb)}));
    EXPECT_EQ(records.at(5).owner, kWeb);
    const std::string one = packetFor(asked, choice, true, seed);
    ASSERT_EQ(parseRecords(one).size(), 1U);
    EXPECT_FALSE(isCut(one));
    chosen.insert(parseRecords(one)[0]);
  }
  EXPECT_GT(chosen.size(), 50U);
}

TEST(DnsPacket, WhatIsNoQuestionGetsAnErrorOrNothing) {
  EXPECT_EQ(packetFor("short", {}), "");
  EXPECT_EQ(packetFor(header(0x80, 1) + question("a.consul"), {}), "") << "an answer";
  EXPECT_EQ(parseResponseCode(packetFor(header(1, 1) + "\x3fgarbage", {})), 1);
  EXPECT_EQ(parseResponseCode(packetFor(header(1, 0), {})), 1);
}

TEST(DnsPacket, ARefusalRepeatsOpcodeAndClassSoThatTheClientTakesIt) {
  const std::string update = packetFor(header(5 << 3, 1) + question("a.consul"), {});
  EXPECT_EQ(parseResponseCode(update), 4);
  EXPECT_EQ(update[2] >> 3 & 15, 5);
  const std::string chaos = question("version.bind", Type::Txt, 3),
                    refusal = packetFor(header(1, 1) + chaos, {});
  EXPECT_EQ(parseResponseCode(refusal), 5);
  EXPECT_EQ(refusal.substr(12), chaos);
}

TEST(DnsPacket, ALaterVersionOfEdnsGetsBadvers) {
  const std::string packet = packetFor(header(1, 1, 1) + question("a.consul") + edns(512, 1), addresses(1));
  EXPECT_EQ(parseResponseCode(packet), 0);
  EXPECT_EQ(packet.substr(packet.size() - 6, 2), (std::string{1, 0}))
      << "the upper bits of 16, and version 0";
  EXPECT_TRUE(parseRecords(packet).empty());
}

}  // namespace
}  // namespace clusterkit::dns
