#include "dns/ldns.hpp"

#include "os/shared_library.hpp"

namespace clusterkit::dns {
namespace {

Ldns load() {
  const SharedLibrary<std::runtime_error> library(
      "libldns.so.3", "[dns] listen needs the library ldns (Debian's package libldns3)");
  Ldns functions{};
#define CLUSTERKIT_FIND(name) library.find(#name, functions.name);
  CLUSTERKIT_LDNS_FUNCTIONS(CLUSTERKIT_FIND)
#undef CLUSTERKIT_FIND
  return functions;
}

}  // namespace

const Ldns& ldns() {
  static const Ldns functions = load();
  return functions;
}

Owned<ldns_pkt> parsePacket(std::string_view bytes) {
  ldns_pkt* parsed = nullptr;
  const auto* data = reinterpret_cast<const std::uint8_t*>(bytes.data());
  return Owned<ldns_pkt>(ldns().ldns_wire2pkt(&parsed, data, bytes.size()) == LDNS_STATUS_OK ? parsed
                                                                                             : nullptr);
}

std::string bytesOfField(const ldns_rdf* field) {
  if (field == nullptr) return {};
  return {reinterpret_cast<const char*>(ldns().ldns_rdf_data(field)), ldns().ldns_rdf_size(field)};
}

}  // namespace clusterkit::dns
