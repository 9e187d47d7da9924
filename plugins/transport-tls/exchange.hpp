// The running transport: its peers, its port and its timers.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "callers.hpp"
#include "link.hpp"

namespace clusterkit::tls_transport {

// Runs on the node loop. Destroying it closes every socket, and no upcall to the host follows.
class Exchange {
 public:
  // Starts to listen as `member`, or throws Error. `settings` and `statistics` must outlive the object.
  Exchange(Host host, const Settings& settings, Credentials credentials, Statistics& statistics,
           std::uint64_t member);

  std::uint16_t port() const { return callers_.port(); }

  // Replaces the set of peers, and drops the queued messages of removed ones. Returns CK_INVALID for member
  // id 0.
  ck_status setPeers(std::span<const ck_peer> peers);
  // Queues messages in order, and increments `accepted` for each. Stops with CK_AGAIN at a full lane, and
  // with CK_INVALID at an unknown lane or an oversized message. An expired message, or one to an unknown
  // peer, is accepted and dropped.
  ck_status send(std::span<const ck_message> messages, std::uint64_t& accepted);
  // Writes what send() has queued, as far as the sockets take it now.
  void flush();

 private:
  ck_status sendOne(const ck_message& message, std::uint64_t now);
  void warnOfChangedName(const ck_peer& own);
  void warnOfSharedName(std::span<const ck_peer> peers);
  void flushSoon();
  void beat();
  void check();

  Wiring wiring_;
  Links links_;
  Callers callers_;
  std::vector<std::uint64_t> unflushed_;  // The members for which messages were queued since flush().
  bool flushPosted_ = false;
  std::string knownAs_, sharedName_;  // Remembered so that each problem is logged once.
  Timer beat_, check_;
  // Posted tasks hold a weak pointer to this, because they may run after the destructor.
  const std::shared_ptr<Exchange*> self_ = std::make_shared<Exchange*>(this);
};

}  // namespace clusterkit::tls_transport
