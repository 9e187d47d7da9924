// The core's own messages between nodes: encodes them, checks the cluster id, hands each kind to who asked
// for it. Everything [loop].
#pragma once

#include <array>

#include "cluster/replication/peer_messages.hpp"
#include "host/ports/transport_port.hpp"
#include "runtime/event_loop.hpp"
#include "runtime/log.hpp"

namespace clusterkit {

class PeerLink {
 public:
  // Takes over the transport's core channel.
  PeerLink(TransportPort& transport, Log& log);

  void setCluster(ClusterId cluster) { cluster_ = cluster; }
  ClusterId cluster() const { return cluster_; }
  // `handle(from, message)` for every message of this kind.
  template <class Kind, class Handle>
  void on(Handle handle) {
    handlers_[PeerMessage(Kind()).index()] = [h = std::move(handle)](MemberId from,
                                                                     const PeerMessage& message) {
      h(from, std::get<Kind>(message));
    };
  }

  // The status of TransportPort::send.
  Status send(MemberId to, Lane lane, const PeerMessage& message, MonotonicTime expires = {});
  bool isUp(MemberId member) const { return transport_.isUp(member); }

 private:
  using Handler = UniqueFunction<void(MemberId from, const PeerMessage& message)>;

  void receive(MemberId from, std::string_view bytes);

  TransportPort& transport_;
  Log& log_;
  ClusterId cluster_;
  std::array<Handler, std::variant_size_v<PeerMessage>> handlers_;
};

}  // namespace clusterkit
