#include "outbound.hpp"

#include <clusterkit/types.hpp>

namespace clusterkit::tls_transport {
namespace {

// TCP's own backoff keeps growing, so it would be slow to notice that the network has recovered.
constexpr std::uint64_t kConnectTime = 2 * kSecond;
// Heartbeats are counted instead of timed, so that a pause of this node's own loop is not blamed on a peer.
constexpr unsigned kMaxMissedResponses = 3;

}  // namespace

Outbound::Outbound(Wiring& wiring, const net::SocketAddress& address, Addressee peer, std::uint32_t lane)
    : wiring_(wiring), address_(address), peer_(std::move(peer)), lane_(lane), connection_(wiring, address) {}

void Outbound::receive() {
  connection_.receive(*this);
  if (!greeted_ && !connection_.name().empty()) greet();
}

void Outbound::greet() {
  if (!connection_.hasName(peer_.name))
    throw Error(CK_DENIED, "its certificate is of '" + connection_.name() +
                               "', and the member is known as '" + peer_.name + "'");
  connection_.stage(frameOf(FrameKind::Hello, {wiring_.member, peer_.member, wiring_.session, lane_}));
  greeted_ = true;
}

bool Outbound::wants(FrameKind kind, std::size_t size) {
  missedResponses_ = 0;
  if (welcomed_) return false;
  if (!greeted_ || kind != FrameKind::Welcome || size > kLargestGreeting)
    throw Error(CK_DENIED, "another program responds there");
  return true;
}

void Outbound::take(FrameKind, std::string payload) {
  const std::optional<Greeting> welcome = parseGreeting(payload);
  if (!welcome) throw Error(CK_DENIED, "another program responds there");
  if (welcome->from != peer_.member)
    throw Error(CK_DENIED, "another member responds there: " + hex64(welcome->from));
  welcomed_ = true;
}

bool Outbound::overdue() const {
  return !welcomed_ && connection_.age() >= (connection_.connecting() ? kConnectTime : kGreetingTime);
}

void Outbound::beat() {
  if (missedResponses_++ >= kMaxMissedResponses)
    throw Error(CK_UNAVAILABLE, "it does not respond to heartbeats");
  connection_.stage(frameOf(FrameKind::Ping));
}

}  // namespace clusterkit::tls_transport
