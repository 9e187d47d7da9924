// Certificates for servers under test. A whole suite runs over TLS if the environment has
// CLUSTERKIT_TEST_HTTP_TLS.
#pragma once

#include <memory>

#include "support/test_authority.hpp"
#include "tls/server_context.hpp"

namespace clusterkit::http::test {

bool allByTls();

const clusterkit::test::TestAuthority& testAuthority();  // All tests of a program share this CA.
// Returns a server's context. `clients` says whether the server requests certificates signed by the CA.
std::shared_ptr<tls::ServerContext> testTls(tls::ClientCertificates clients = tls::ClientCertificates::None);
// Returns a client's context that trusts the CA, and presents a certificate with this name if one is given.
std::shared_ptr<const tls::Context> trustingClient(const std::string& name = "");

}  // namespace clusterkit::http::test
