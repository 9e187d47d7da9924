#include "listener.hpp"

#include <algorithm>
#include <cerrno>
#include <utility>

#include "net/endpoint.hpp"

namespace clusterkit::tls_transport {
namespace {

constexpr int kBacklog = 1024;
constexpr int kAcceptsAtOnce = 8;
constexpr std::uint64_t kTimePerHandshakeTime = 4;  // Unauthenticated callers get 25 % of the loop's time.
// Accept at most 500 connections per second, so that during a flood a node can finish its handshake before it
// is evicted.
constexpr std::uint64_t kTimePerAccept = 2 * kMillisecond;
constexpr std::uint64_t kBurst = 200 * kMillisecond;
// The debt is capped, because a process that was paused during a handshake has not spent that time.
constexpr std::uint64_t kMaxDebt = kSecond;
constexpr std::uint64_t kPauseWithoutDescriptors = 100 * kMillisecond;

std::string sourceOf(const net::Socket& socket) {
  sockaddr_storage address{};
  socklen_t size = sizeof address;
  auto* raw = reinterpret_cast<sockaddr*>(&address);
  return ::getpeername(socket.descriptor(), raw, &size) == 0 ? net::SocketAddress(raw, size).host() : "";
}

}  // namespace

Listener::Listener(Wiring& wiring, Accepted accepted)
    : host_(wiring.host),
      accepted_(std::move(accepted)),
      listening_(net::listenForPeers(wiring.settings.listen, kBacklog)),
      resume_(host_, [this] { want(EPOLLIN); }) {
  for (const net::Socket& socket : listening_.sockets)
    watches_.emplace_back(wiring.poller, socket.descriptor(), [this, &socket] { accept(socket); });
}

void Listener::charge(std::uint64_t time) { addToBucket(time * kTimePerHandshakeTime); }

void Listener::refund(std::uint64_t time) {
  paidUntil_ -= std::min(paidUntil_, time * kTimePerHandshakeTime);
}

void Listener::addToBucket(std::uint64_t time) {
  const std::uint64_t now = host_.now();
  paidUntil_ = std::min(std::max(paidUntil_, now) + time, now + kMaxDebt);
}

void Listener::accept(const net::Socket& listening) {
  for (int i = 0; i < kAcceptsAtOnce; ++i) {
    if (paidUntil_ > host_.now() + kBurst) return pauseUntil(paidUntil_ - kBurst / 2);
    std::optional<net::Socket> socket = net::acceptFrom(listening);
    if (!socket) {
      const bool noRoom = errno == EMFILE || errno == ENFILE || errno == ENOBUFS || errno == ENOMEM;
      if (noRoom) pauseUntil(host_.now() + kPauseWithoutDescriptors);
      return;
    }
    addToBucket(kTimePerAccept);
    std::string source = sourceOf(*socket);
    accepted_(std::move(*socket), std::move(source));
  }
}

void Listener::pauseUntil(std::uint64_t when) {
  want(0);
  resume_.startAt(when);
}

void Listener::want(std::uint32_t events) {
  for (Poller::Watch& watch : watches_) watch.want(events);
}

}  // namespace clusterkit::tls_transport
