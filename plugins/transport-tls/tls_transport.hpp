// transport/1 over mutual TLS: the instance that the host creates, starts and stops.
#pragma once

#include <clusterkit/transport.hpp>
#include <memory>

#include "credentials.hpp"
#include "settings.hpp"
#include "statistics.hpp"

namespace clusterkit::tls_transport {

class Exchange;

// Runs on the node loop, except that any thread may call stats(). setPeers() and send() return CK_UNAVAILABLE
// before start() and after stop(). An instance starts only once.
class TlsTransport : public Transport {
 public:
  static constexpr const ck_option* options = tls_transport::options;

  // Reads the files at once, so that a configuration check finds their problems. Throws Error.
  explicit TlsTransport(const Setup& setup);
  ~TlsTransport() override;

  Local start(std::uint64_t localMember) override;
  ck_status setPeers(const ck_peer* peers, std::uint64_t count) override;
  ck_status send(const ck_message* messages, std::uint64_t count, std::uint64_t& accepted) override;
  ck_status stats(std::uint64_t member, ck_peer_stats& out) override { return statistics_.read(member, out); }
  std::uint64_t maxMessage() const override { return settings_.maxMessage; }
  void stop(ck_token token) override;

 private:
  const Host host_;
  const Settings settings_;
  const Credentials firstCredentials_;
  Statistics statistics_;
  bool started_ = false;
  std::unique_ptr<Exchange> exchange_;  // null before the start and after the stop
};

}  // namespace clusterkit::tls_transport
