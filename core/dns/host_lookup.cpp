#include "dns/host_lookup.hpp"

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "dns/ldns.hpp"
#include "dns/packet_writer.hpp"

namespace clusterkit::dns {
namespace {

bool respondsTo(const ldns_pkt* packet, std::uint16_t id, const Name& host, Type type) {
  const ldns_rr* question = ldns_rr_list_rr(ldns_pkt_question(packet), 0);
  return ldns_pkt_qr(packet) && ldns_pkt_id(packet) == id && question != nullptr &&
         static_cast<Type>(ldns_rr_get_type(question)) == type &&
         equalsIgnoreCase(bytesOfField(ldns_rr_owner(question)), wireName(host));
}

// The recursor has followed the host's aliases, whose TTLs also limit the result's TTL.
std::size_t addAddresses(const ldns_pkt* packet, Type type, HostAddresses& found) {
  const std::size_t bytes = type == Type::A ? kIpv4Bytes : kIpv6Bytes;
  std::vector<std::string> addresses;
  for (std::size_t i = 0; const ldns_rr* record = ldns_rr_list_rr(ldns_pkt_answer(packet), i); ++i) {
    found.ttl = std::min(found.ttl, ldns_rr_ttl(record));
    std::string data = bytesOfField(ldns_rr_rdf(record, 0));
    if (static_cast<Type>(ldns_rr_get_type(record)) == type && data.size() == bytes)
      addresses.push_back(std::move(data));
  }
  std::sort(addresses.begin(), addresses.end());
  addresses.resize(std::min(addresses.size(), HostLookup::kMaxAddresses));
  found.addresses.insert(found.addresses.end(), addresses.begin(), addresses.end());
  std::sort(found.addresses.begin(), found.addresses.end());
  return addresses.size();
}

}  // namespace

HostLookup::HostLookup(Name host, std::uint64_t random)
    : host_(std::move(host)),
      parts_{Part{static_cast<std::uint16_t>(random), Type::A},
             Part{static_cast<std::uint16_t>(random >> 16), Type::Aaaa}} {}

std::array<std::string, 2> HostLookup::questions() const {
  return {writeQuestion(parts_[0].id, host_, parts_[0].type),
          writeQuestion(parts_[1].id, host_, parts_[1].type)};
}

void HostLookup::take(std::string_view bytes) {
  const Owned<ldns_pkt> packet = parsePacket(bytes);
  if (!packet) return;
  for (Part& part : parts_) {
    if (part.ended || !respondsTo(packet.get(), part.id, host_, part.type)) continue;
    part.ended = true;
    const ldns_pkt_rcode code = ldns_pkt_get_rcode(packet.get());
    if (code != LDNS_RCODE_NOERROR && code != LDNS_RCODE_NXDOMAIN)
      part.problem = "response code " + std::to_string(static_cast<int>(code));
    else if (addAddresses(packet.get(), part.type, found_) == 0 && ldns_pkt_tc(packet.get()))
      part.problem = "the response does not fit into a UDP packet";
    else
      part.problem.clear();
  }
}

std::string HostLookup::problem() const { return parts_[parts_[0].problem.empty() ? 1 : 0].problem; }

}  // namespace clusterkit::dns
