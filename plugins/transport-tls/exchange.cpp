#include "exchange.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include "net/named_key.hpp"

namespace clusterkit::tls_transport {
namespace {

// The number of certificates per second that are checked against reloaded CAs. Each takes a fraction of a
// millisecond.
constexpr unsigned kTrustChecksAtOnce = 128;

}  // namespace

Exchange::Exchange(Host host, const Settings& settings, Credentials credentials, Statistics& statistics,
                   std::uint64_t member)
    : wiring_{host,
              settings,
              statistics,
              member,
              randomNumber(host),
              CredentialWatch(host, settings.files, std::move(credentials)),
              Upcalls(host),
              Refusals(host),
              Poller(host, [this] { wiring_.upcalls.deliver(); })},
      callers_(wiring_, links_),
      beat_(host, [this] { beat(); }),
      check_(host, [this] { check(); }) {
  const std::uint64_t now = host.now();
  beat_.startAt(now + settings.heartbeat);
  check_.startAt(now + kSecond);
}

ck_status Exchange::setPeers(std::span<const ck_peer> peers) {
  std::map<std::uint64_t, const ck_peer*> wanted;
  for (const ck_peer& peer : peers) wanted[peer.member] = &peer;
  if (wanted.contains(0)) return CK_INVALID;
  const auto own = wanted.extract(wiring_.member);
  for (auto link = links_.begin(); link != links_.end();) {
    const std::uint64_t member = link->first;
    if (wanted.contains(member)) {
      ++link;
      continue;
    }
    link->second.abandon();
    link = links_.erase(link);
    wiring_.statistics.remove(member);
  }
  for (const auto& [member, peer] : wanted)
    links_.try_emplace(member, wiring_, member).first->second.declare(*peer);
  if (own) warnOfChangedName(*own.mapped());
  warnOfSharedName(peers);
  return CK_OK;
}

void Exchange::warnOfChangedName(const ck_peer& own) {
  const std::string& name = wiring_.credentials.name();
  const std::string knownAs = net::nameInKey(view(own.public_key)).value_or(name);
  if (std::exchange(knownAs_, knownAs) != knownAs && knownAs != name)
    wiring_.host.log(CK_LOG_ERROR, "transport_name_changed",
                     {{"name", name}, {"known_as", knownAs}, {"effect", "other members refuse this node"}});
}

// Two members with the same endpoint are not reported: they are one node that has lost its data directory.
void Exchange::warnOfSharedName(std::span<const ck_peer> peers) {
  std::map<std::string, std::string_view> endpoints;  // by name
  for (const ck_peer& peer : peers) {
    const std::optional<std::string> name = net::nameInKey(view(peer.public_key));
    if (!name || peer.endpoint == nullptr) continue;
    if (endpoints.try_emplace(*name, peer.endpoint).first->second == peer.endpoint) continue;
    if (std::exchange(sharedName_, *name) != *name)
      wiring_.host.log(CK_LOG_WARN, "transport_name_shared",
                       {{"name", *name}, {"effect", "members with this name can speak for each other"}});
    return;
  }
}

ck_status Exchange::send(std::span<const ck_message> messages, std::uint64_t& accepted) {
  const std::uint64_t now = wiring_.host.now();
  for (const ck_message& message : messages) {
    if (const ck_status status = sendOne(message, now); status != CK_OK) return status;
    ++accepted;
  }
  return CK_OK;
}

ck_status Exchange::sendOne(const ck_message& message, std::uint64_t now) {
  if (message.lane >= CK_LANE_COUNT) return CK_INVALID;
  std::uint64_t bytes = 0;
  for (const ck_span& part : std::span(message.parts_in, message.part_count)) {
    if (part.size > wiring_.settings.maxMessage - bytes) return CK_INVALID;
    bytes += part.size;
  }
  const auto link = links_.find(message.to);
  if (link == links_.end()) {
    wiring_.statistics.dropOfNoPeer();
    return CK_OK;
  }
  if (!link->second.send(message, bytes, now)) return CK_AGAIN;
  if (std::find(unflushed_.begin(), unflushed_.end(), message.to) == unflushed_.end())
    unflushed_.push_back(message.to);
  flushSoon();
  return CK_OK;
}

// Flushes in the loop's next turn, so that a lane's messages of this turn share a TLS record and a system
// call.
void Exchange::flushSoon() {
  if (std::exchange(flushPosted_, true)) return;
  wiring_.host.post([self = std::weak_ptr(self_)] {
    const auto alive = self.lock();
    if (alive == nullptr) return;
    Exchange& exchange = **alive;
    exchange.flushPosted_ = false;
    exchange.flush();
  });
}

void Exchange::flush() {
  for (const std::uint64_t member : unflushed_)
    if (const auto link = links_.find(member); link != links_.end()) link->second.flush();
  unflushed_.clear();
}

void Exchange::beat() {
  beat_.startAt(wiring_.host.now() + wiring_.settings.heartbeat);
  for (auto& [member, link] : links_) link.beat();
}

void Exchange::check() {
  check_.startAt(wiring_.host.now() + kSecond);
  unsigned checksLeft = kTrustChecksAtOnce;
  callers_.check(checksLeft);
  for (auto& [member, link] : links_) link.checkTrust(checksLeft);
  wiring_.credentials.checkFiles();
}

}  // namespace clusterkit::tls_transport
