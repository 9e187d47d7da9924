// Waits for the transport's sockets on the node loop. The host only tells when a descriptor can be read, so it watches
// one epoll instance that has them all. Everything [loop].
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

class Poller {
 public:
  using Ready = std::function<void()>;

  // Calls `ready` while the descriptor has one of the wanted events, at first EPOLLIN. `ready` may destroy any watch.
  class Watch {
   public:
    Watch(Poller& poller, int descriptor, Ready ready);  // throws Error(CK_IO)
    ~Watch();                                            // before the descriptor is closed
    Watch(const Watch&) = delete;
    Watch& operator=(const Watch&) = delete;

    void want(std::uint32_t events);
    void onReady(Ready ready) { poller_.watched_[id_].ready = std::move(ready); }
    // Until then it has its turn only while a round has time left: hundreds of handshakes delay no heartbeat.
    void establish() { poller_.watched_[id_].established = true; }

   private:
    void control(int operation, std::uint32_t events);

    Poller& poller_;
    const int descriptor_;
    const std::uint64_t id_;  // a descriptor's number may be another socket's before its event is handled
    std::uint32_t events_ = 0;
  };

  // `afterRound` follows the calls for the descriptors that were ready together. Throws Error.
  Poller(Host host, Ready afterRound);
  ~Poller();
  Poller(const Poller&) = delete;
  Poller& operator=(const Poller&) = delete;

 private:
  struct Watched {
    Ready ready;
    bool begun = false, established = false;
  };
  struct Turn {  // of a handshake; the greatest goes first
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
