#include "dns/packet.hpp"

#include <algorithm>
#include <array>
#include <set>

#include "dns/ldns.hpp"

namespace clusterkit::dns {
namespace {

constexpr std::size_t kHeaderBytes = 12, kShortestRecord = 16;
constexpr std::uint16_t kOwnUdpBytes = 4096;  // that we take, for EDNS
constexpr std::uint32_t kRefresh = 3600, kRetry = 600, kExpire = 86'400;

std::string bigEndian(std::uint32_t number, int bytes) {
  std::string out;
  for (int shift = 8 * (bytes - 1); shift >= 0; shift -= 8) out += static_cast<char>(number >> shift);
  return out;
}

void push(ldns_rr* record, ldns_rdf_type type, const std::string& bytes) {
  const Ldns& l = ldns();
  l.ldns_rr_push_rdf(record, l.ldns_rdf_new_frm_data(type, bytes.size(), bytes.data()));
}

void pushData(ldns_rr* record, const Record& from) {
  switch (from.type) {
    case Type::A: return push(record, LDNS_RDF_TYPE_A, from.address);
    case Type::Aaaa: return push(record, LDNS_RDF_TYPE_AAAA, from.address);
    case Type::Txt: return push(record, LDNS_RDF_TYPE_STR, static_cast<char>(from.text.size()) + from.text);
    case Type::Srv:
      for (const std::uint16_t number : {from.priority, from.weight, from.port})
        push(record, LDNS_RDF_TYPE_INT16, bigEndian(number, 2));
      return push(record, LDNS_RDF_TYPE_DNAME, wireName(from.target));
    case Type::Soa:
      push(record, LDNS_RDF_TYPE_DNAME, wireName(Name{"ns"} + from.target));
      push(record, LDNS_RDF_TYPE_DNAME, wireName(Name{"hostmaster"} + from.target));
      for (const std::uint32_t number : {from.serial, kRefresh, kRetry, kExpire, 0U})
        push(record, LDNS_RDF_TYPE_INT32, bigEndian(number, 4));
      return;
    case Type::Cname:
    case Type::Ns:
    case Type::Ptr: return push(record, LDNS_RDF_TYPE_DNAME, wireName(from.target));
    case Type::Any: return;
  }
}

ldns_rr* newRecord(const std::string& owner, std::uint16_t type) {
  const Ldns& l = ldns();
  ldns_rr* record = l.ldns_rr_new();
  l.ldns_rr_set_owner(record, l.ldns_rdf_new_frm_data(LDNS_RDF_TYPE_DNAME, owner.size(), owner.data()));
  l.ldns_rr_set_type(record, static_cast<ldns_rr_type>(type));
  l.ldns_rr_set_class(record, LDNS_RR_CLASS_IN);
  return record;
}

// What a client has asked, and how.
struct Asked {
  std::uint16_t id = 0;
  bool wantsRecursion = false, edns = false;
  std::size_t most = kUdpBytes;
  std::string owner;  // as it came; empty: no question could be read
  std::uint16_t type = 0;
};

// Addresses that belong to no answer any more are left out. The additional section comes last, and EDNS behind it: some
// clients read nothing behind that.
std::string write(const Asked& asked, const Answer& answer, std::size_t answers, std::uint32_t ttl) {
  const Ldns& l = ldns();
  const Owned<ldns_pkt> packet(l.ldns_pkt_new());
  l.ldns_pkt_set_id(packet.get(), asked.id);
  l.ldns_pkt_set_qr(packet.get(), true);
  l.ldns_pkt_set_aa(packet.get(), answer.code == Code::Fine || answer.code == Code::NoSuchName);
  l.ldns_pkt_set_rd(packet.get(), asked.wantsRecursion);
  l.ldns_pkt_set_rcode(packet.get(), static_cast<std::uint8_t>(answer.code));
  l.ldns_pkt_set_tc(packet.get(), answers < answer.answers.size());
  if (!asked.owner.empty()) {
    ldns_rr* question = newRecord(asked.owner, asked.type);
    l.ldns_rr_set_question(question, true);
    l.ldns_pkt_push_rr(packet.get(), LDNS_SECTION_QUESTION, question);
  }
  const auto add = [&](ldns_pkt_section section, const Record& record) {
    ldns_rr* out = newRecord(wireName(record.name), static_cast<std::uint16_t>(record.type));
    l.ldns_rr_set_ttl(out, ttl);
    pushData(out, record);
    l.ldns_pkt_push_rr(packet.get(), section, out);
  };
  std::multiset<std::string> targets;
  for (std::size_t i = 0; i < answers; ++i) {
    add(LDNS_SECTION_ANSWER, answer.answers[i]);
    targets.insert(wireName(answer.answers[i].target));
  }
  for (const Record& record : answer.authority) add(LDNS_SECTION_AUTHORITY, record);
  for (const Record& record : answer.additional) {
    const auto target = targets.find(wireName(record.name));
    if (target == targets.end()) continue;
    targets.erase(target);
    add(LDNS_SECTION_ADDITIONAL, record);
  }
  if (asked.edns) l.ldns_pkt_set_edns_udp_size(packet.get(), kOwnUdpBytes);
  const Owned<ldns_buffer> buffer(l.ldns_buffer_new(kUdpBytes));
  if (l.ldns_pkt2buffer_wire(buffer.get(), packet.get()) != LDNS_STATUS_OK) return {};
  return {reinterpret_cast<const char*>(buffer->_data), buffer->_position};
}

// With as many whole answers as fit, the first ones.
std::string writeWithin(const Asked& asked, const Answer& answer, std::uint32_t ttl) {
  std::string packet = write(asked, answer, answer.answers.size(), ttl);
  if (!packet.empty() && packet.size() <= asked.most) return packet;
  std::size_t fit = 0, tooMany = answer.answers.size();
  packet = write(asked, answer, 0, ttl);
  while (tooMany - fit > 1) {
    const std::size_t middle = fit + (tooMany - fit) / 2;
    std::string tried = write(asked, answer, middle, ttl);
    const bool fits = !tried.empty() && tried.size() <= asked.most;
    if (fits) packet = std::move(tried);
    (fits ? fit : tooMany) = middle;
  }
  return packet;
}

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
    return write(asked, {Code::Malformed, {}, {}, {}}, 0, 0);
  const Owned<ldns_pkt> packet(parsed);
  asked.wantsRecursion = l.ldns_pkt_rd(parsed);
  asked.edns = l.ldns_pkt_edns(parsed);
  const std::size_t offered = asked.edns ? l.ldns_pkt_edns_udp_size(parsed) : 0;
  asked.most = options.udp ? std::min(options.most, std::max(kUdpBytes, offered)) : options.most;
  if (l.ldns_pkt_get_opcode(parsed) != LDNS_PACKET_QUERY)
    return write(asked, {Code::Unsupported, {}, {}, {}}, 0, 0);
  if (l.ldns_pkt_qdcount(parsed) != 1) return write(asked, {Code::Malformed, {}, {}, {}}, 0, 0);
  const ldns_rr* question = l.ldns_rr_list_rr(l.ldns_pkt_question(parsed), 0);
  const ldns_rdf* owner = l.ldns_rr_owner(question);
  asked.owner.assign(reinterpret_cast<const char*>(l.ldns_rdf_data(owner)), l.ldns_rdf_size(owner));
  asked.type = static_cast<std::uint16_t>(l.ldns_rr_get_type(question));
  const auto name = readWireName(asked.owner);
  if (!name || l.ldns_rr_get_class(question) != LDNS_RR_CLASS_IN)
    return write(asked, {Code::Refused, {}, {}, {}}, 0, 0);
  const auto type = static_cast<Type>(asked.type);
  const std::size_t enough = asked.most / kShortestRecord + 1;
  return writeWithin(asked, ask({*name, type, enough}), options.ttl);
}

}  // namespace clusterkit::dns
