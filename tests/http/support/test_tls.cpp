#include "http/support/test_tls.hpp"

#include <cstdlib>

namespace clusterkit::http::test {

bool allByTls() { return std::getenv("CLUSTERKIT_TEST_HTTP_TLS") != nullptr; }

const clusterkit::test::TestAuthority& testAuthority() {
  static const clusterkit::test::TestAuthority authority;
  return authority;
}

std::shared_ptr<tls::ServerContext> testTls(tls::ClientCertificates clients) {
  static const clusterkit::test::Certificate own = testAuthority().issue("server");
  const auto made = [](tls::ClientCertificates asked) {
    return std::make_shared<tls::ServerContext>(tls::Files{own.certificate, own.key, testAuthority().file()},
                                                asked, [](const tls::ServerContext::News&) {});
  };
  static const auto usual = made(tls::ClientCertificates::None);  // also for tests without a free descriptor
  return clients == tls::ClientCertificates::None ? usual : made(clients);
}

std::shared_ptr<const tls::Context> trustingClient(const std::string& name) {
  static const auto nobody = tls::Context::forClient({.authorities = testAuthority().file()});
  if (name.empty()) return nobody;
  const clusterkit::test::Certificate own = testAuthority().issue(name);
  return tls::Context::forClient({own.certificate, own.key, testAuthority().file()});
}

}  // namespace clusterkit::http::test
