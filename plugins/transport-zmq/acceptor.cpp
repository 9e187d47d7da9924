#include "acceptor.hpp"

#include <limits>
#include <utility>

#include "net/endpoint.hpp"

namespace clusterkit::zmq {
namespace {

constexpr int kAcceptBacklog = 128;

}  // namespace

Acceptor::Acceptor(Wiring& wiring)
    : router_(wiring, wiring.settings.keys.present() ? Mechanism::curve : Mechanism::plain) {
  const Address& wanted = wiring.settings.listen;
  net::Listening listening = net::listenForPeers(wanted, kAcceptBacklog);
  bound_ = {wanted.host, listening.port};
  if (wiring.settings.keys.present() && wiring.keyRules.takesPlain()) {
    plain_.emplace(wiring, Mechanism::plain);
    const ProxiedConnection::Routers routers{plain_->acceptLocally(), router_.acceptLocally()};
    proxy_.emplace(std::move(listening.sockets), routers);
  } else {
    for (net::Socket& socket : listening.sockets) router_.accept(std::move(socket));
  }
}

void Acceptor::takeOnlyKeys() {
  if (!proxy_) return;
  router_.leaveLocal();
  for (net::Socket& socket : proxy_->release()) router_.accept(std::move(socket));
  proxy_.reset();
  plain_.reset();
}

void Acceptor::service(std::uint64_t now) {
  if (proxy_) proxy_->service(now);
}

// The two listeners take turns, so that one kind of connection cannot starve the other.
std::optional<Acceptor::Arrival> Acceptor::next() {
  plainFirst_ = plain_ && !plainFirst_;
  for (const bool fromPlain : {plainFirst_, !plainFirst_}) {
    if (fromPlain && !plain_) continue;
    Listener& listener = fromPlain ? *plain_ : router_;
    if (auto frame = listener.next()) return Arrival{listener, std::move(*frame)};
  }
  return std::nullopt;
}

void Acceptor::addWaits(std::vector<pollfd>& out) const {
  if (plain_) out.push_back({plain_->descriptor(), POLLIN, 0});
  if (proxy_) out.push_back({proxy_->descriptor(), POLLIN, 0});
}

std::uint64_t Acceptor::deadline() const {
  return proxy_ ? proxy_->deadline() : std::numeric_limits<std::uint64_t>::max();
}

}  // namespace clusterkit::zmq
