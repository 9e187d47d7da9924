// What an end says of the other's certificate, for OpenSSL while it checks the chain.
#pragma once

#include <string>

#include "tls/openssl.hpp"

namespace clusterkit::tls {

// Callbacks of SSL_CTX_set_verify: of a client, and of a server.
int judgeServer(int valid, X509_STORE_CTX* chain);
int judgeServerLeniently(int valid, X509_STORE_CTX* chain);  // see Files::lenient
int judgeClient(int valid, X509_STORE_CTX* chain);
int judgePeer(int valid, X509_STORE_CTX* chain);  // of both ends between nodes

// Why `chain` has failed its check. `authorities` is their file, `host` the one that was wanted.
std::string objectionTo(X509_STORE_CTX* chain, const std::string& authorities, const std::string& host);
// Why no node can have this certificate, whoever has signed it; empty: one can.
std::string whyOfNoNode(X509* certificate);

}  // namespace clusterkit::tls
