// From the packet of a client to the packet for it: a kept reply or a new one, which may wait for the recursors. Each
// packet gets an order of its own. One loop.
#pragma once

#include <cstdint>
#include <string_view>

#include "dns/packet_cache.hpp"
#include "dns/recursors.hpp"
#include "dns/server.hpp"

namespace clusterkit::dns {

class Answers {
 public:
  Answers(EventLoop& loop, const ServerOptions& options, Server::Ask ask, Server::ChangedAt changedAt);

  // False: the packet is no question. Otherwise `send` is called once, now or later, unless this object ends before.
  bool answer(std::string_view packet, bool udp, const Send& send) { return answer(packet, udp, send, true); }

 private:
  bool answer(std::string_view packet, bool udp, const Send& send, bool mayWait);

  EventLoop& loop_;
  const Server::Ask ask_;
  const Server::ChangedAt changedAt_;
  Zone zone_;
  PacketCache cache_;
  Recursors recursors_;
  std::uint64_t seed_;
};

}  // namespace clusterkit::dns
