#include "dns/ldns.hpp"

namespace clusterkit::dns {

Owned<ldns_pkt> parsePacket(std::string_view bytes) {
  ldns_pkt* parsed = nullptr;
  const auto* data = reinterpret_cast<const std::uint8_t*>(bytes.data());
  return Owned<ldns_pkt>(ldns_wire2pkt(&parsed, data, bytes.size()) == LDNS_STATUS_OK ? parsed : nullptr);
}

std::string bytesOfField(const ldns_rdf* field) {
  if (field == nullptr) return {};
  return {reinterpret_cast<const char*>(ldns_rdf_data(field)), ldns_rdf_size(field)};
}

}  // namespace clusterkit::dns
