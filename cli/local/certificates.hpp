// Keys and certificates in PEM, for clusters that have no authority of their own. They need no file and no program.
#pragma once

#include <string>
#include <vector>

namespace clusterkit::cli {

struct CertifiedKey {
  std::string certificate, key;
};

struct Holder {
  std::string name;                // of the subject, up to 64 bytes
  std::vector<std::string> hosts;  // names and IP addresses that a server is asked at; none: a client
};

// Signs others for ten years.
CertifiedKey newAuthority();
// For 825 days, the most that browsers take. A server's is also one for a client: nodes ask each other. Throws
// std::runtime_error when `authority` is none, or its time is over.
CertifiedKey newCertificate(const CertifiedKey& authority, const Holder& holder);

}  // namespace clusterkit::cli
