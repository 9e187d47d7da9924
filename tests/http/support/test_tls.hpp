// Certificates for servers under test, and whether a whole suite runs over TLS: when the environment has
// CLUSTERKIT_TEST_HTTP_TLS.
#pragma once

#include <memory>

#include "support/test_authority.hpp"
#include "tls/server_context.hpp"

namespace clusterkit::http::test {

bool allByTls();

const clusterkit::test::TestAuthority& testAuthority();  // one for all tests of a program
// Of a server that asks its clients for certificates of the authority, or does not.
std::shared_ptr<tls::ServerContext> testTls(tls::ClientCertificates clients = tls::ClientCertificates::None);
// Of a client that trusts the authority, and shows a certificate with this name if one is given.
std::shared_ptr<const tls::Context> trustingClient(const std::string& name = "");

}  // namespace clusterkit::http::test
