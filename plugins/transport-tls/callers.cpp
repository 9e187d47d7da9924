#include "callers.hpp"

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

namespace clusterkit::tls_transport {

Callers::Callers(Wiring& wiring, Links& links)
    : wiring_(wiring), links_(links), listener_(wiring, [this](net::Socket socket, std::string source) {
        admit(std::move(socket), std::move(source));
      }) {}

void Callers::admit(net::Socket socket, std::string source) try {
  makeRoomForStranger();
  const Place caller = all_.emplace(all_.end(), wiring_, links_, std::move(socket), std::move(source));
  caller->connection().onReady([this, caller] { advance(caller); });
} catch (const Error& why) {
  wiring_.refusals.note(Refusal::Crowded, 0, why.what());
}

// Evicts the oldest connection of the address that has the most, so a flood from one machine evicts only its
// own.
void Callers::makeRoomForStranger() {
  if (all_.size() < kMaxUnauthenticated) return;
  std::vector<Place> strangers;
  std::map<std::string_view, std::size_t> bySource;
  for (Place caller = all_.begin(); caller != all_.end(); ++caller) {
    if (caller->sender() != nullptr) continue;
    strangers.push_back(caller);
    ++bySource[caller->source()];
  }
  if (strangers.size() < kMaxUnauthenticated) return;
  const Place evicted = *std::max_element(strangers.begin(), strangers.end(), [&](Place a, Place b) {
    return bySource[a->source()] < bySource[b->source()];
  });
  wiring_.refusals.note(Refusal::Crowded, evicted->hello().from,
                        evicted->source() + ": too many connections that are of no peer");
  all_.erase(evicted);
}

void Callers::advance(Place caller) {
  const bool isNew = caller->hello().from == 0;
  const std::uint64_t began = isNew ? wiring_.host.now() : 0;
  try {
    caller->advance();
  } catch (const Error& why) {
    if (isNew) listener_.charge(wiring_.host.now() - began);
    return drop(caller, why);
  }
  if (!isNew) return;
  const std::uint64_t took = wiring_.host.now() - began;
  listener_.charge(took);
  caller->charged += took;
  if (caller->hello().from != 0) greeted(caller);
}

// A sender has one connection per lane. The previous one is closed, so that its unread messages cannot arrive
// out of order.
void Callers::greeted(Place caller) {
  const Greeting& hello = caller->hello();
  std::vector<Place> otherSessions;
  for (Place next = all_.begin(); next != all_.end();) {
    const Place other = next++;
    if (other == caller || other->hello().from != hello.from || other->hello().lane != hello.lane ||
        !other->connection().hasSameHolderAs(caller->connection()))
      continue;
    if (other->hello().session == hello.session)
      all_.erase(other);
    else
      otherSessions.push_back(other);
  }
  if (otherSessions.size() >= kMaxPeerSessions) all_.erase(otherSessions.front());
  Link* const sender = caller->sender();
  if (sender == nullptr) return;
  listener_.refund(caller->charged);
  if (hello.lane == CK_LANE_CONTROL) sender->hurry();
}

void Callers::check(unsigned& checksLeft) {
  for (Place next = all_.begin(); next != all_.end();) {
    const Place caller = next++;
    try {
      if (caller->hello().from == 0 && caller->connection().age() >= kGreetingTime)
        throw Error(CK_DENIED, "it has not greeted in time");
      caller->connection().checkTrust(checksLeft);
    } catch (const Error& why) {
      drop(caller, why);
    }
  }
}

// A caller that just disconnects is not reported: load balancers and port scanners do that.
void Callers::drop(Place caller, const Error& why) {
  if (why.status() != CK_UNAVAILABLE)
    wiring_.refusals.note(Refusal::Unauthorized, caller->hello().from, caller->source() + ": " + why.what());
  all_.erase(caller);
}

}  // namespace clusterkit::tls_transport
