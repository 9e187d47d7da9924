// Turns a client's query packet into a response packet.
#pragma once

#include <cstdint>
#include <string_view>

#include "dns/packet_cache.hpp"
#include "dns/recursors.hpp"
#include "dns/server.hpp"

namespace clusterkit::dns {

// Answers serves a query from the cache or builds a new reply, which may have to wait for the recursors. Each
// response gets its own order of records. Use and destroy it on the DNS loop, which must outlive it.
class Answers {
 public:
  Answers(EventLoop& loop, const ServerOptions& options, Server::Ask ask, Server::ChangedAt changedAt);

  // Returns false if the packet is not a query. Otherwise calls `send` once, now or later, unless this object
  // is destroyed first.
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
