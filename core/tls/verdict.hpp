// The verification of the other side's certificate, called by OpenSSL while it checks the chain.
#pragma once

#include <string>

#include "tls/openssl.hpp"

namespace clusterkit::tls {

// These are callbacks for SSL_CTX_set_verify, each named after the side that it verifies.
int verifyServer(int valid, X509_STORE_CTX* chain);
int verifyServerLeniently(int valid, X509_STORE_CTX* chain);  // see Files::lenient
int verifyClient(int valid, X509_STORE_CTX* chain);
int verifyPeer(int valid, X509_STORE_CTX* chain);  // Both ends of a connection between nodes use this.

// Returns why `chain` failed verification. `authorities` is the path of the CA file, and `host` is the
// expected host.
std::string objectionTo(X509_STORE_CTX* chain, const std::string& authorities, const std::string& host);
// Returns why a node cannot use this certificate, whoever signed it, or an empty string if it can.
std::string whyOfNoNode(X509* certificate);

}  // namespace clusterkit::tls
