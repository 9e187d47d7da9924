#include "tls/openssl.hpp"

#include "os/shared_library.hpp"
#include "tls/context.hpp"

namespace clusterkit::tls {
namespace {

#define CLUSTERKIT_TEXT_OF(x) #x
#define CLUSTERKIT_TEXT(x) CLUSTERKIT_TEXT_OF(x)
constexpr const char* kLibrary = "libssl.so." CLUSTERKIT_TEXT(OPENSSL_SHLIB_VERSION);

OpenSsl load() {
  const SharedLibrary<LoadError> library(kLibrary, "TLS needs OpenSSL (Debian's package libssl3)");
  OpenSsl functions{};
#define CLUSTERKIT_FIND(name) library.find(#name, functions.name);
  CLUSTERKIT_OPENSSL_FUNCTIONS(CLUSTERKIT_FIND)
#undef CLUSTERKIT_FIND
  return functions;
}

}  // namespace

const OpenSsl& openssl() {
  static const OpenSsl functions = load();
  return functions;
}

}  // namespace clusterkit::tls
