#include "cluster/replication/peer_link.hpp"

namespace clusterkit {

PeerLink::PeerLink(TransportPort& transport, Log& log) : transport_(transport), log_(log) {
  transport_.onMessage([this](MemberId from, Lane, Buffer message) { receive(from, message.bytes()); });
}

Status PeerLink::send(MemberId to, Lane lane, const PeerMessage& message, MonotonicTime expires) {
  return transport_.send({to, lane, PeerRecord::encode({cluster_}, message), expires});
}

void PeerLink::receive(MemberId from, std::string_view bytes) {
  PeerHead head;
  PeerMessage message;
  const bool understood = PeerRecord::decode(bytes, head, message);
  if (!understood || !cluster_ || head.cluster != cluster_ || !handlers_[message.index()]) {
    log_.debug("peer_message_dropped", {{"from", from}, {"bytes", bytes.size()}});
    return;
  }
  handlers_[message.index()](from, message);
}

}  // namespace clusterkit
