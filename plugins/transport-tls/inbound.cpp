#include "inbound.hpp"

#include <utility>

namespace clusterkit::tls_transport {

Inbound::Inbound(Wiring& wiring, Links& links, net::Socket socket, std::string source)
    : wiring_(wiring), links_(links), connection_(wiring, std::move(socket)), source_(std::move(source)) {}

Link* Inbound::sender() const {
  const auto link = links_.find(hello_.from);
  if (link == links_.end() || hello_.to != wiring_.member) return nullptr;
  return connection_.hasName(link->second.name()) ? &link->second : nullptr;
}

void Inbound::advance() {
  // Callers that have given up in the port's queue must cost no handshake, or the queue would only grow.
  if (!std::exchange(begun_, true) && connection_.hungUp())
    throw Error(CK_UNAVAILABLE, "the connection was closed");
  connection_.receive(*this);
  connection_.flush();
}

bool Inbound::wants(FrameKind kind, std::size_t size) {
  if (hello_.from == 0) {
    if (kind == FrameKind::Hello && size <= kLargestGreeting) return true;
    throw Error(CK_DENIED, "it does not greet as a node does");
  }
  // One response stands for all pings, so nothing piles up for a caller that does not read.
  if (kind == FrameKind::Ping && connection_.drained()) connection_.stage(frameOf(FrameKind::Pong));
  if (kind != FrameKind::Message) return false;
  Link* const link = sender();
  if (link == nullptr) {
    refuseMessage();
    return false;
  }
  if (size <= wiring_.settings.maxMessage) return true;
  ++link->counters().dropped;
  wiring_.refusals.note(Refusal::Oversized, hello_.from,
                        "a message of " + std::to_string(size) + " bytes is larger than max_message");
  return false;
}

void Inbound::take(FrameKind kind, std::string payload) {
  if (kind == FrameKind::Hello) {
    const std::optional<Greeting> hello = parseGreeting(payload);
    if (!hello) throw Error(CK_DENIED, "it does not greet as a node does");
    hello_ = *hello;
    return connection_.stage(
        frameOf(FrameKind::Welcome, {wiring_.member, hello_.from, wiring_.session, hello_.lane}));
  }
  Link* const link = sender();  // the peer may have been removed since the message began
  if (link == nullptr) return refuseMessage();
  ++link->counters().received;
  link->counters().receivedBytes += payload.size();
  wiring_.upcalls.add(Upcalls::Received{hello_.from, hello_.lane, Buffer::of(std::move(payload))});
}

void Inbound::refuseMessage() {
  wiring_.statistics.dropOfNoPeer();
  const std::string who = "'" + connection_.name() + "' at " + source_;
  const auto claimed = links_.find(hello_.from);
  if (links_.empty())
    wiring_.refusals.note(Refusal::Early, hello_.from, "this node has no peers yet");
  else if (claimed == links_.end() || claimed->second.name().empty() || hello_.to != wiring_.member)
    wiring_.refusals.note(Refusal::Stranger, hello_.from, who + " is not a peer");
  else
    wiring_.refusals.note(Refusal::Impostor, hello_.from,
                          who + " speaks for the member that is known as '" + claimed->second.name() + "'");
}

}  // namespace clusterkit::tls_transport
