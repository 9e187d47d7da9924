// What an end says of the other's certificate, for OpenSSL while it checks the chain.
#pragma once

#include "tls/openssl.hpp"

namespace clusterkit::tls {

// Callbacks of SSL_CTX_set_verify: of a client, and of a server.
int judgeServer(int valid, X509_STORE_CTX* chain);
int judgeServerLeniently(int valid, X509_STORE_CTX* chain);  // see Files::lenient
int judgeClient(int valid, X509_STORE_CTX* chain);

}  // namespace clusterkit::tls
