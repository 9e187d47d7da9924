// Waits for the transport's sockets on the node loop. The host only reports that a descriptor is readable, so
// it watches one epoll instance that contains all sockets.
#pragma once

#include <sys/epoll.h>

#include <clusterkit/plugin.hpp>
#include <compare>
#include <cstdint>
#include <functional>
#include <unordered_map>
#include <vector>

#include "os/owned_descriptor.hpp"

namespace clusterkit::tls_transport {

// Runs on the node loop, and must outlive its watches. An exception from a callback is fatal for the node.
class Poller {
 public:
  using Ready = std::function<void()>;

  // Calls `ready` while the descriptor has one of the wanted events, initially EPOLLIN. `ready` may destroy
  // any watch.
  class Watch {
   public:
    Watch(Poller& poller, int descriptor, Ready ready);  // throws Error(CK_IO)
    ~Watch();                                            // Must run before the descriptor is closed.
    Watch(const Watch&) = delete;
    Watch& operator=(const Watch&) = delete;

    // Replaces the wanted epoll events. Throws Error(CK_IO).
    void want(std::uint32_t events);
    void onReady(Ready ready) { poller_.watched_[id_].ready = std::move(ready); }
    // Marks the handshake as done. Until then the watch is served only while a round has time left, so
    // hundreds of handshakes do not delay a heartbeat.
    void establish() { poller_.watched_[id_].established = true; }

   private:
    void control(int operation, std::uint32_t events);

    Poller& poller_;
    const int descriptor_;
    // Events carry this id, because the descriptor's number may be reused before its event is handled.
    const std::uint64_t id_;
    std::uint32_t events_ = 0;
  };

  // `afterRound` runs after the callbacks of all descriptors that were ready together. Throws Error if no
  // descriptor is left, or if the host cannot watch descriptors.
  Poller(Host host, Ready afterRound);
  ~Poller();
  Poller(const Poller&) = delete;
  Poller& operator=(const Poller&) = delete;

 private:
  struct Watched {
    Ready ready;
    bool begun = false, established = false;
  };
  // A handshake that is ready. The greatest is served first.
  struct Turn {
    bool begun;
    std::uint64_t id;
    auto operator<=>(const Turn&) const = default;
  };

  void round();
  void shakeHands(std::vector<Turn> turns);
  void call(std::uint64_t id);

  const Host host_;
  const ck_host_readiness_1* const readiness_;
  const OwnedDescriptor epoll_;
  const Ready afterRound_;
  std::unordered_map<std::uint64_t, Watched> watched_;
  std::uint64_t lastId_ = 0;
};

}  // namespace clusterkit::tls_transport
