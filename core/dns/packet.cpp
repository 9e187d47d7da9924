#include "dns/packet.hpp"

#include <algorithm>

#include "dns/ldns.hpp"
#include "dns/packet_writer.hpp"

namespace clusterkit::dns {
namespace {

constexpr std::size_t kShortestRecord = 16;

Asked readHead(std::string_view packet) {
  Asked asked;
  asked.id = static_cast<std::uint16_t>(static_cast<unsigned char>(packet[0]) << 8 |
                                        static_cast<unsigned char>(packet[1]));
  return asked;
}

}  // namespace

std::optional<std::string> answerPacket(std::string_view bytes, const PacketOptions& options,
                                        const std::function<Answer(const Question&)>& ask) {
  constexpr unsigned char kIsAnswer = 0x80;
  if (bytes.size() < kHeaderBytes || (static_cast<unsigned char>(bytes[2]) & kIsAnswer) != 0)
    return std::nullopt;
  const Ldns& l = ldns();
  Asked asked = readHead(bytes);
  ldns_pkt* parsed = nullptr;
  const auto* data = reinterpret_cast<const std::uint8_t*>(bytes.data());
  if (l.ldns_wire2pkt(&parsed, data, bytes.size()) != LDNS_STATUS_OK)
    return writePacket(asked, {Code::Malformed, {}, {}, {}});
  const Owned<ldns_pkt> packet(parsed);
  asked.wantsRecursion = l.ldns_pkt_rd(parsed);
  asked.edns = l.ldns_pkt_edns(parsed);
  const std::size_t offered = asked.edns ? l.ldns_pkt_edns_udp_size(parsed) : 0;
  asked.most = options.udp ? std::min(options.most, std::max(kUdpBytes, offered)) : options.most;
  if (l.ldns_pkt_get_opcode(parsed) != LDNS_PACKET_QUERY)
    return writePacket(asked, {Code::Unsupported, {}, {}, {}});
  if (l.ldns_pkt_qdcount(parsed) != 1) return writePacket(asked, {Code::Malformed, {}, {}, {}});
  const ldns_rr* question = l.ldns_rr_list_rr(l.ldns_pkt_question(parsed), 0);
  const ldns_rdf* owner = l.ldns_rr_owner(question);
  asked.owner.assign(reinterpret_cast<const char*>(l.ldns_rdf_data(owner)), l.ldns_rdf_size(owner));
  asked.type = static_cast<std::uint16_t>(l.ldns_rr_get_type(question));
  const auto name = readWireName(asked.owner);
  if (!name || l.ldns_rr_get_class(question) != LDNS_RR_CLASS_IN)
    return writePacket(asked, {Code::Refused, {}, {}, {}});
  const auto type = static_cast<Type>(asked.type);
  const std::size_t enough = asked.most / kShortestRecord + 1;
  return writePacket(asked, ask({*name, type, enough}), options.ttl);
}

}  // namespace clusterkit::dns
