// The settings that the TLS connections of a server or a client share.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "tls/period.hpp"

struct ssl_ctx_st;

namespace clusterkit::tls {

// SetupError means that no connection can be made, whoever the other side is.
class SetupError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// Files holds the paths of PEM files, and a client's options for verification.
struct Files {
  // Set both or neither. The certificate file has the own certificate first, then the intermediate CAs.
  std::string certificate = {}, key = {};
  std::string authorities = {};
  bool anyServer = false;  // A client does not verify the server's certificate.
  // This relaxes the rules for a client of third-party servers. A server may renegotiate to ask for a
  // certificate. Its certificate may have its IP address as a DNS name. `authorities` may be a directory
  // prepared by `openssl rehash`.
  bool lenient = false;

  friend auto operator<=>(const Files&, const Files&) = default;
};

// FileError means that a file cannot be used. what() is "FILE: reason".
class FileError : public SetupError {
 public:
  enum class Of : std::uint8_t { Certificate, Key, Authorities };
  FileError(Of of, const std::string& file, const std::string& reason)
      : SetupError(file + ": " + reason), of_(of), reason_(reason) {}
  Of of() const { return of_; }
  const std::string& reason() const { return reason_; }

 private:
  Of of_;
  std::string reason_;
};

// This says whether a server asks clients for a certificate signed by one of its CAs.
enum class ClientCertificates : std::uint8_t { None, Optional, Required };

// Context holds a certificate, its key and the trusted CAs. It enforces TLS 1.2 or newer, no renegotiation,
// and HTTP/1.1 or the nodes' own protocol. It is immutable, so any thread may use it.
class Context {
 public:
  // The three factories read the files, and throw SetupError if that fails.
  static std::shared_ptr<const Context> forServer(const Files& files, ClientCertificates clients);
  // Without `authorities`, the client trusts the system's CAs.
  static std::shared_ptr<const Context> forClient(const Files& files);
  // Creates the context for both ends of a connection between nodes. Each end must show a certificate from
  // one of the CAs that is valid for both servers and clients. The host is not verified: the caller compares
  // the name in the certificate (see peer.hpp).
  static std::shared_ptr<const Context> forPeers(const Files& files);

  bool ofServer() const { return side_ == Side::Server; }
  bool ofPeers() const { return side_ == Side::Both; }
  // Returns the path of the CA file. Empty means the system's CAs.
  const std::string& authorities() const { return authorities_; }
  // Returns, in one line, why others will reject the own certificate, or an empty string.
  const std::string& warning() const { return warning_; }
  // Returns the validity of the own certificate, if there is one.
  const std::optional<Period>& own() const { return own_; }
  // Returns the CA that expires first, among those in the certificate file and the CA file. A CA that has
  // been renewed under the same name is ignored. An expired CA is considered only if it signed the own chain,
  // or if all have expired.
  std::optional<Period> nextAuthority(std::chrono::sys_seconds now) const;
  ssl_ctx_st* raw() const { return raw_.get(); }

 private:
  enum class Side : std::uint8_t { Server, Client, Both };
  struct Authority {
    Period period;
    bool ours = false;  // The CA is in the chain of the own certificate.
  };

  Context(const Files& files, Side side);
  void useIdentity(const Files& files);
  void trust(const std::string& file, bool advertiseToClients);

  std::shared_ptr<ssl_ctx_st> raw_;
  const Side side_;
  const std::string authorities_;
  std::string warning_;
  std::optional<Period> own_;
  std::vector<Authority> known_;
};

}  // namespace clusterkit::tls
