// The library ldns, which parses packets. It is loaded when the DNS server starts, so other nodes map neither
// ldns nor the OpenSSL that it depends on. To use another function of ldns, add it to the list below.
#pragma once

#define HAVE_STDBOOL_H  // Otherwise ldns defines "bool" and "true" as macros for all code that follows.
#include <ldns/ldns.h>

#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>

namespace clusterkit::dns {

// clang-format off
#define CLUSTERKIT_LDNS_FUNCTIONS(F) \
  F(ldns_pkt_answer) F(ldns_pkt_edns) F(ldns_pkt_edns_do) F(ldns_pkt_edns_udp_size) F(ldns_pkt_edns_version) \
  F(ldns_pkt_free) F(ldns_pkt_get_rcode) F(ldns_pkt_id) F(ldns_pkt_qdcount) F(ldns_pkt_qr) F(ldns_pkt_question) \
  F(ldns_pkt_tc) F(ldns_rdf_data) F(ldns_rdf_size) F(ldns_rr_get_class) F(ldns_rr_get_type) F(ldns_rr_list_rr) \
  F(ldns_rr_owner) F(ldns_rr_rdf) F(ldns_rr_ttl) F(ldns_wire2pkt)
// clang-format on

struct Ldns {
#define CLUSTERKIT_LDNS_MEMBER(name) decltype(&::name) name;
  CLUSTERKIT_LDNS_FUNCTIONS(CLUSTERKIT_LDNS_MEMBER)
#undef CLUSTERKIT_LDNS_MEMBER
};

// Loads the library on the first call. Throws std::runtime_error if it is not installed. [any]
const Ldns& ldns();

struct Release {
  void operator()(ldns_pkt* packet) const { ldns().ldns_pkt_free(packet); }
};
template <class T>
using Owned = std::unique_ptr<T, Release>;

Owned<ldns_pkt> parsePacket(std::string_view bytes);  // Returns null if the packet is malformed.
std::string bytesOfField(const ldns_rdf* field);      // Returns an empty string for null.

}  // namespace clusterkit::dns
