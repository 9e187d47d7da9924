// This node's certificate, key and CAs, which are reloaded when their files change. If the new files are
// unusable, the last good ones stay in use.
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

// Reads the files, and blocks while doing so. Throws Error, which names the option of an unusable file.
// The identity has `preferredName` if that is one of the certificate's names.
Credentials readCredentials(const tls::Files& files, const std::string& preferredName = {});

enum class Validity : std::uint8_t { Good, EndsSoon, OutOfTime };
// Classifies a certificate at the time `now`. EndsSoon is the last 20 % of its lifetime, but at most 30 days;
// automatic renewals happen earlier.
Validity validityOf(const tls::Identity& identity, std::chrono::system_clock::time_point now);

// Holds the current credentials, and reports their expiry in metrics and in the log. It runs on the node
// loop.
class CredentialWatch {
 public:
  CredentialWatch(Host host, tls::Files files, Credentials first);

  const std::shared_ptr<const tls::Context>& context() const { return present_.context; }
  const std::string& name() const { return present_.own.identity.name; }

  // Checks the files on the host's pool; call it once a second. Changed files are read only when they are the
  // same as at the previous check, so a certificate and its key may be replaced one after the other. A
  // certificate without the name in use is refused.
  void checkFiles();

 private:
  struct FileCheck;
  void onFilesChecked(FileCheck& result);
  void reportValidity();

  const Host host_;
  const tls::Files files_;
  Credentials present_;
  tls::FileStamps seen_;
  bool checking_ = false;
  std::string refusedBecause_;
  Validity loggedValidity_ = Validity::Good;
  std::uint64_t remindAt_ = 0;
  const std::shared_ptr<CredentialWatch*> self_ = std::make_shared<CredentialWatch*>(this);
};

}  // namespace clusterkit::tls_transport
