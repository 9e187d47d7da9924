// This node's certificate, key and authorities, read again when their files change. Files that cannot be used leave
// the last good ones in force.
#pragma once

#include <chrono>
#include <clusterkit/plugin.hpp>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "tls/file_stamps.hpp"
#include "tls/peer.hpp"

namespace clusterkit::tls_transport {

struct Credentials {
  tls::FileStamps stamps;
  std::shared_ptr<const tls::Context> context;
  tls::OwnIdentity own;
};

// Blocks. Throws Error that names the option.
Credentials readCredentials(const tls::Files& files);

enum class Validity : std::uint8_t { Good, EndsSoon, OutOfTime };
// Soon is the last fifth of its time, and at most 30 days: automatic renewals come earlier. Pure.
Validity validityOf(const tls::Identity& identity, std::chrono::system_clock::time_point now);

// Everything [loop].
class CredentialWatch {
 public:
  CredentialWatch(Host host, tls::Files files, Credentials first);

  const std::shared_ptr<const tls::Context>& context() const { return present_.context; }
  const std::string& name() const { return present_.own.identity.name; }

  // Once a second. The files are read on the host's pool, when they have not changed since the look before: so a
  // certificate and its key may be replaced one after the other.
  void look();

 private:
  struct Look;
  void looked(Look& result);
  void tellValidity();

  const Host host_;
  const tls::Files files_;
  Credentials present_;
  tls::FileStamps seen_;
  bool looking_ = false;
  std::string refusedBecause_;
  Validity told_ = Validity::Good;
  std::uint64_t tellAgainAt_ = 0;
  const std::shared_ptr<CredentialWatch*> self_ = std::make_shared<CredentialWatch*>(this);
};

}  // namespace clusterkit::tls_transport
