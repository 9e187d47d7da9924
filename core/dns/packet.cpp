#include "dns/packet.hpp"

#include <algorithm>

#include "dns/ldns.hpp"
#include "dns/packet_writer.hpp"

namespace clusterkit::dns {
namespace {

constexpr std::size_t kMinRecord = 16;
constexpr std::size_t kBytesWithoutEdns = 512, kMaxUdpBytes = 65'507, kMaxTcpBytes = 65'535;

// Returns false unless the packet has exactly one question.
bool readQuestion(const ldns_pkt* packet, Asked& asked) {
  if (ldns_pkt_qdcount(packet) != 1) return false;
  const ldns_rr* question = ldns_rr_list_rr(ldns_pkt_question(packet), 0);
  asked.owner = bytesOfField(ldns_rr_owner(question));
  asked.type = static_cast<std::uint16_t>(ldns_rr_get_type(question));
  asked.recordClass = static_cast<std::uint16_t>(ldns_rr_get_class(question));
  return true;
}

}  // namespace

std::optional<Reply> answerPacket(std::string_view bytes, bool udp,
                                  const std::function<Answer(Question)>& ask) {
  constexpr unsigned kIsAnswer = 0x8000, kNoQuery = 0x7800;
  if (bytes.size() < kHeaderBytes) return std::nullopt;
  Asked asked;
  asked.flags = static_cast<std::uint16_t>(static_cast<unsigned char>(bytes[2]) << 8 |
                                           static_cast<unsigned char>(bytes[3]));
  if ((asked.flags & kIsAnswer) != 0) return std::nullopt;
  const bool isQuery = (asked.flags & kNoQuery) == 0;
  const Owned<ldns_pkt> packet = parsePacket(bytes);
  if (!packet) return writeReply(asked, {isQuery ? Code::FormErr : Code::NotImp});
  asked.edns = ldns_pkt_edns(packet.get());
  asked.wantsDnssec = ldns_pkt_edns_do(packet.get());
  const std::size_t offered = ldns_pkt_edns_udp_size(packet.get());
  asked.most = udp ? std::clamp(offered, kBytesWithoutEdns, kMaxUdpBytes) : kMaxTcpBytes;
  const bool hasQuestion = readQuestion(packet.get(), asked);
  if (ldns_pkt_edns_version(packet.get()) != 0) return writeReply(asked, {Code::BadVersion});
  if (!isQuery) return writeReply(asked, {Code::NotImp});
  if (!hasQuestion) return writeReply(asked, {Code::FormErr});
  auto name = readWireName(asked.owner);
  if (!name || asked.recordClass != kClassInternet) return writeReply(asked, {Code::Refused});
  return writeReply(asked, ask({*std::move(name), Type{asked.type}, asked.most / kMinRecord + 1}));
}

}  // namespace clusterkit::dns
