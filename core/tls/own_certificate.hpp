// Tells how a client on this machine can verify the certificate that a server presents.
#pragma once

#include <memory>
#include <string>

namespace clusterkit::tls {

// OwnCertificate is the content of a certificate file at one moment. Its functions read files, so they must
// not run on the node loop. Any thread may use it.
class OwnCertificate {
 public:
  // Reads the certificate and its intermediate CAs. Throws FileError if the file cannot be used.
  explicit OwnCertificate(const std::string& file);

  // Returns true if an alternative name of the certificate matches this host name or IP address.
  bool isValidFor(const std::string& host) const;
  // These return true if the chain leads to a CA in this PEM file, or to a CA of the system. They ignore the
  // periods of validity, and this process's SSL_CERT_FILE and SSL_CERT_DIR. An unreadable file has no CA.
  bool isSignedBy(const std::string& authorities) const;
  bool isSignedBySystem() const;

 private:
  struct Chain;
  bool leadsTo(const char* file, const char* directory) const;

  std::shared_ptr<const Chain> chain_;
};

}  // namespace clusterkit::tls
