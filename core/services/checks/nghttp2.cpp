#include "services/checks/nghttp2.hpp"

#include <stdexcept>

#include "os/shared_library.hpp"

namespace clusterkit {
namespace {

Nghttp2 loadNghttp2() {
  const SharedLibrary<std::runtime_error> library(
      "libnghttp2.so.14", "a gRPC check needs the library nghttp2 (Debian's package libnghttp2-14)");
  Nghttp2 functions{};
#define CLUSTERKIT_FIND(name) library.find(#name, functions.name);
  CLUSTERKIT_NGHTTP2_FUNCTIONS(CLUSTERKIT_FIND)
#undef CLUSTERKIT_FIND
  return functions;
}

}  // namespace

const Nghttp2& nghttp2() {
  static const Nghttp2 functions = loadNghttp2();
  return functions;
}

}  // namespace clusterkit
