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

}  // namespace clusterkit::dns
