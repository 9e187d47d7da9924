// A transport between its start and its stop: the peers, the port, and the timers. Destroying it closes every socket
// and ends every call to the host. Everything [loop].
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "callers.hpp"
#include "link.hpp"

namespace clusterkit::tls_transport {

class Exchange {
 public:
  // `settings` and `statistics` outlive it. Throws Error.
  Exchange(Host host, const Settings& settings, Credentials credentials, Statistics& statistics,
           std::uint64_t member);

  std::uint16_t port() const { return callers_.port(); }

  ck_status setPeers(std::span<const ck_peer> peers);
  ck_status send(std::span<const ck_message> messages, std::uint64_t& accepted);
  // Writes what send() has queued, as far as the sockets take it now.
  void flush();

 private:
  ck_status sendOne(const ck_message& message, std::uint64_t now);
  void tellOfChangedName(const ck_peer& own);
  void tellOfSharedName(std::span<const ck_peer> peers);
  void flushSoon();
  void beat();
  void check();

  Wiring wiring_;
  Links links_;
  Callers callers_;
  std::vector<std::uint64_t> unflushed_;  // members
  bool flushPosted_ = false;
  std::string knownAs_, sharedName_;  // as logged
  Timer beat_, check_;
  const std::shared_ptr<Exchange*> self_ = std::make_shared<Exchange*>(this);  // for posts that come late
};

}  // namespace clusterkit::tls_transport
