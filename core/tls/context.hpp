// What the TLS connections of a server or a client share: certificate, key, authorities, and the rules of this
// project: TLS 1.2 and newer, no renegotiation, HTTP/1.1 or the nodes' own protocol. [any]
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

// No connection can be made, whoever is on the other side.
class SetupError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// The machine has no OpenSSL.
class LoadError : public SetupError {
 public:
  using SetupError::SetupError;
};

// Paths of PEM files.
struct Files {
  std::string certificate = {},
              key = {};  // both or none; the certificate first, then those between it and its authority
  std::string authorities = {};
  bool anyServer = false;  // a client believes whoever answers
  // For a client of other people's servers. A server may renegotiate, to ask for a certificate; its certificate may
  // have its IP address as a name; `authorities` may be a folder as `openssl rehash` leaves it.
  bool lenient = false;

  friend auto operator<=>(const Files&, const Files&) = default;
};

// A file that cannot be used; what() is "FILE: why".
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

// Whether a server asks its clients for a certificate, which one of its authorities has signed.
enum class ClientCertificates : std::uint8_t { None, Optional, Required };

class Context {
 public:
  // Each throws SetupError.
  static std::shared_ptr<const Context> forServer(const Files& files, ClientCertificates clients);
  // Without authorities it trusts those of the system.
  static std::shared_ptr<const Context> forClient(const Files& files);
  // For both ends of a connection between nodes. Each end shows a certificate of one of the authorities that is good
  // for servers and clients. The caller compares the name in it (peer.hpp); no host is compared.
  static std::shared_ptr<const Context> forPeers(const Files& files);

  bool ofServer() const { return side_ == Side::Server; }
  bool ofPeers() const { return side_ == Side::Both; }
  const std::string& authorities() const { return authorities_; }  // the file; empty: the system's
  // What will keep others from accepting the certificate, in one line; empty: nothing.
  const std::string& warning() const { return warning_; }
  const std::optional<Period>& own() const { return own_; }  // nothing without a certificate
  // The authority that ends first, of those in the certificate's file and in that of the authorities. One that was
  // renewed under its name does not count. One that has ended counts if it has signed our chain, or all have ended.
  std::optional<Period> nextAuthority(std::chrono::sys_seconds now) const;
  ssl_ctx_st* raw() const { return raw_.get(); }

 private:
  enum class Side : std::uint8_t { Server, Client, Both };
  struct Authority {
    Period period;
    bool ours = false;  // above our own certificate
  };

  Context(const Files& files, Side side);
  void useIdentity(const Files& files);
  void trust(const std::string& file, bool tellClients);

  std::shared_ptr<ssl_ctx_st> raw_;
  const Side side_;
  const std::string authorities_;
  std::string warning_;
  std::optional<Period> own_;
  std::vector<Authority> known_;
};

}  // namespace clusterkit::tls
