// Reads certificates and keys from PEM files. Each function throws FileError if the file cannot be used.
#pragma once

#include <string>
#include <vector>

#include "tls/context.hpp"
#include "tls/openssl.hpp"

namespace clusterkit::tls {

// Returns at least one certificate, in the order of the file. `of` is the role that an error reports.
std::vector<Owned<X509>> readCertificates(FileError::Of of, const std::string& file);
// Reads a private key, which must not be encrypted.
Owned<EVP_PKEY> readKey(const std::string& file);

}  // namespace clusterkit::tls
