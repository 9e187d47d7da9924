#include "dns/packet.hpp"

#include <gtest/gtest.h>

#include "dns/ldns.hpp"

namespace clusterkit::dns {
namespace {

std::string header(unsigned char flags, int questions, int additional = 0) {
  return {'\x12', '\x34', static_cast<char>(flags),     0, 0, static_cast<char>(questions), 0, 0, 0,
          0,      0,      static_cast<char>(additional)};
}
std::string question(const std::string& name, Type type = Type::A) {
  return wireName(labelsOf(name)) + std::string{0, static_cast<char>(type), 0, 1};
}
std::string edns(std::uint16_t bytes) {
  return std::string{0, 0, 41, static_cast<char>(bytes >> 8), static_cast<char>(bytes), 0, 0, 0, 0, 0, 0};
}

Answer thirtyAddresses(const Question& asked) {
  Answer answer;
  for (char i = 0; i < 30; ++i) answer.answers.push_back({asked.name, Type::A, std::string{10, 0, 0, i}});
  return answer;
}

Answer thousandServers(const Question& asked) {
  Answer answer;
  for (int i = 0; i < 1000; ++i) {
    const bool ownName = i % 3 == 0;  // whose address the zone does not know
    const Name target = labelsOf("host-" + std::to_string(i) + (ownName ? ".example" : ".node.dc1.consul"));
    answer.answers.push_back({asked.name, Type::Srv, {}, target});
    if (!ownName) answer.additional.push_back({target, Type::A, std::string{10, 0, 0, 1}});
  }
  return answer;
}

// As a client reads them, with pointers followed.
std::vector<Name> ownersIn(const ldns_rr_list* section) {
  std::vector<Name> owners;
  for (std::size_t i = 0; const ldns_rr* record = ldns().ldns_rr_list_rr(section, i); ++i) {
    const ldns_rdf* owner = ldns().ldns_rr_owner(record);
    const auto* bytes = reinterpret_cast<const char*>(ldns().ldns_rdf_data(owner));
    owners.push_back(readWireName({bytes, ldns().ldns_rdf_size(owner)}).value());
  }
  return owners;
}

int count(const std::string& packet, int section) {
  return static_cast<unsigned char>(packet[static_cast<std::size_t>(5 + 2 * section)]);
}
int codeIn(const std::string& packet) { return packet[3] & 15; }
bool isCut(const std::string& packet) { return (packet[2] & 2) != 0; }

TEST(DnsPacket, AnAnswerRepeatsTheQuestionAndCompressesNames) {
  const auto packet =
      answerPacket(header(1, 1) + question("WEB.service.consul"), {}, [](const Question& asked) {
        EXPECT_EQ(asked.name, labelsOf("WEB.service.consul"));
        return Answer{Code::Fine, {{asked.name, Type::A, std::string{10, 0, 0, 7}}}, {}, {}};
      });
  ASSERT_TRUE(packet);
  EXPECT_EQ(packet->substr(0, 2), "\x12\x34");
  EXPECT_EQ(count(*packet, 0), 1);
  EXPECT_EQ(count(*packet, 1), 1);
  EXPECT_EQ(packet->substr(12, 20), wireName(labelsOf("WEB.service.consul")));
  EXPECT_EQ(packet->size(), 12U + 24 + 16) << "the name of the record is two bytes";
}

TEST(DnsPacket, WhatDoesNotFitIsCutAfterWholeRecords) {
  const std::string asked = header(1, 1) + question("web.service.consul");
  const auto cut = answerPacket(asked, {}, thirtyAddresses);
  EXPECT_TRUE(isCut(*cut));
  EXPECT_LE(cut->size(), 512U);
  EXPECT_EQ(count(*cut, 1), 29);
  const auto tcp = answerPacket(asked, {0, kMostBytes, false}, thirtyAddresses);
  EXPECT_FALSE(isCut(*tcp));
  EXPECT_EQ(count(*tcp, 1), 30);
  const auto large = answerPacket(header(1, 1, 1) + question("web.service.consul") + edns(1232),
                                  {0, kMostBytes, true}, thirtyAddresses);
  EXPECT_FALSE(isCut(*large));
  EXPECT_EQ(count(*large, 3), 1) << "EDNS";
}

// The largest sizes lie beyond the 16 KiB that a pointer reaches.
TEST(DnsPacket, EachServerThatFitsComesWithItsAddress) {
  const Name name = labelsOf("web.service.consul");
  const Answer all = thousandServers({name});
  const std::string asked = header(1, 1, 1) + question("web.service.consul", Type::Srv) + edns(512);
  for (std::size_t most = 512; most <= 50'000; most += most < 600 ? 1 : 2'999) {
    const std::string packet = *answerPacket(asked, {0, most, false}, [&](const Question&) { return all; });
    EXPECT_TRUE(isCut(packet));
    EXPECT_LE(packet.size(), most);
    EXPECT_GT(packet.size() + 70, most) << "no room for one more";
    ldns_pkt* read = nullptr;
    const auto* bytes = reinterpret_cast<const std::uint8_t*>(packet.data());
    ASSERT_EQ(ldns().ldns_wire2pkt(&read, bytes, packet.size()), LDNS_STATUS_OK) << most;
    const Owned<ldns_pkt> owned(read);
    const std::vector<Name> servers = ownersIn(read->_answer);
    EXPECT_EQ(servers, std::vector(servers.size(), name));
    std::vector<Name> withAddress;
    for (std::size_t i = 0; i < servers.size(); ++i)
      if (i % 3 != 0) withAddress.push_back(all.answers[i].target);
    EXPECT_EQ(ownersIn(read->_additional), withAddress) << most;
  }
}

TEST(DnsPacket, WhatIsNoQuestionGetsAnErrorOrNothing) {
  const auto never = [](const Question&) {
    ADD_FAILURE();
    return Answer();
  };
  EXPECT_FALSE(answerPacket("short", {}, never));
  EXPECT_FALSE(answerPacket(header(0x80, 1) + question("a.consul"), {}, never)) << "an answer";
  EXPECT_EQ(codeIn(*answerPacket(header(1, 1) + "\x3fgarbage", {}, never)), 1);
  EXPECT_EQ(codeIn(*answerPacket(header(1, 0), {}, never)), 1);
  EXPECT_EQ(codeIn(*answerPacket(header(5 << 3, 1) + question("a.consul"), {}, never)), 4) << "an update";
}

}  // namespace
}  // namespace clusterkit::dns
