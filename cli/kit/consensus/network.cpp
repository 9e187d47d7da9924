#include "cli/kit/consensus/network.hpp"

#include <algorithm>
#include <chrono>
#include <clusterkit/plugin.hpp>

#include "cli/kit/harness/verdict.hpp"

namespace clusterkit::kit {

Network::Network(Loop& loop, std::uint64_t seed, Arrival arrival)
    : loop_(loop), random_(seed), arrival_(std::move(arrival)) {}

Network::~Network() {
  for (const auto& [flight, timer] : flights_) loop_.cancel(timer);
}

void Network::carry(std::uint64_t from, const ck_message& message) {
  const bool expired = message.expires_at != 0 && message.expires_at <= loop_.now();
  if (expired || island_.contains(from) != island_.contains(message.to) || random_.percent(loss_)) return;
  std::string bytes;
  for (std::uint64_t i = 0; i < message.part_count; ++i) bytes += view(message.parts_in[i]);
  std::uint64_t& last = lastArrival_[{from, message.to, message.lane}];
  last = std::max(
      last,
      loop_.in(std::chrono::microseconds(random_.between(100, random_.percent(loss_) ? 60'000 : 2000))));
  const std::uint64_t flight = ++lastFlight_;
  flights_[flight] = loop_.at(
      last, [this, flight, from, to = message.to, lane = message.lane, bytes = std::move(bytes)]() mutable {
        flights_.erase(flight);
        arrival_(from, to, lane, std::move(bytes));
      });
}

struct Network::Calls {
  static constexpr std::uint64_t kMaxMessage = 64 << 20;

  [[noreturn]] static void hostsOwn(const char* function) {
    fail(std::string("the consensus called the transport's ") + function + ", as only the host does");
  }
  static ck_status start(void*, std::uint64_t, char*, ck_span*, ck_error*) noexcept { hostsOwn("start"); }
  static ck_status setPeers(void*, const ck_peer*, std::uint64_t) noexcept { hostsOwn("set_peers"); }
  static void stop(void*, ck_token) noexcept { hostsOwn("stop"); }
  static std::uint64_t maxMessage(void*) noexcept { return kMaxMessage; }
  static ck_status stats(void*, std::uint64_t, ck_peer_stats* out) noexcept {
    *out = {out->size, 1, 0, 0, 0, 0, 0, 1};
    return CK_OK;
  }
  static ck_status send(void* self, const ck_message* messages, std::uint64_t count,
                        std::uint64_t* accepted) noexcept {
    const Port& port = *static_cast<Port*>(self);
    if (!port.network.loop_.onLoop()) fail("the consensus called send from another thread than the loop");
    for (*accepted = 0; *accepted < count; ++*accepted) {
      const ck_message& message = messages[*accepted];
      if (message.size < sizeof message || message.to == 0 || message.lane >= CK_LANE_COUNT)
        fail("the consensus sent a message whose size is too small, to the member 0, or on an unknown lane");
      if (port.plugged) port.network.carry(port.member, message);
    }
    return CK_OK;
  }
};

const ck_transport_1& Network::table() {
  static constexpr ck_transport_1 calls{sizeof(ck_transport_1), 0,           Calls::start,
                                        Calls::setPeers,        Calls::send, Calls::stats,
                                        Calls::maxMessage,      Calls::stop};
  return calls;
}

}  // namespace clusterkit::kit
