// Creates keys and certificates in PEM, for clusters that have no CA of their own. It uses no file and no
// external program.
#pragma once

#include <string>
#include <vector>

namespace clusterkit::cli {

// A certificate and its private key, both in PEM.
struct CertifiedKey {
  std::string certificate, key;
};

struct Holder {
  std::string name;                // The subject's common name, up to 64 bytes.
  std::vector<std::string> hosts;  // A server's host names and IP addresses; empty for a client.
};

// Creates a CA that is valid for ten years. Throws std::runtime_error if OpenSSL fails.
CertifiedKey newAuthority();
// Creates a certificate that is valid for 825 days, the most that browsers accept. A server's certificate
// also works for a client, because nodes call each other. Throws std::runtime_error if the CA's certificate
// and key do not match, or the CA has expired.
CertifiedKey newCertificate(const CertifiedKey& authority, const Holder& holder);

}  // namespace clusterkit::cli
