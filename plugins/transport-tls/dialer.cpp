#include "dialer.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "net/connecting.hpp"
#include "net/lookup.hpp"

namespace clusterkit::tls_transport {
namespace {

constexpr std::uint64_t kNever = std::numeric_limits<std::uint64_t>::max();
constexpr std::uint64_t kBetweenAddresses = 250 * kMillisecond;
constexpr std::uint64_t kMinPause = 50 * kMillisecond;  // and up to twice as long
constexpr std::uint64_t kPauseAfterRefusal = kSecond;   // A handshake takes time from both nodes' loops.
constexpr std::uint64_t kBetweenLookUps = kSecond;

}  // namespace

Dialer::Dialer(Wiring& wiring, Address endpoint, Addressee peer, Outcomes outcomes)
    : wiring_(wiring),
      endpoint_(std::move(endpoint)),
      peer_(std::move(peer)),
      outcomes_(std::move(outcomes)),
      timer_(wiring.host, [this] { step(); }),
      resolver_(wiring.host) {
  if (!net::isIpAddress(endpoint_.host)) return;
  addresses_ = net::lookUp(endpoint_);
  lookUpAt_ = kNever;
}

std::uint64_t Dialer::pause() const { return kMinPause + randomNumber(wiring_.host) % kMinPause; }

void Dialer::start() { timer_.startAt(wiring_.host.now()); }

void Dialer::startAfterPause() { timer_.startAt(wiring_.host.now() + pause()); }

void Dialer::hurry() {
  if (active() && attempts_.empty()) start();
}

void Dialer::stop() {
  timer_.cancel();
  attempts_.clear();
  refusal_.reset();
  next_ = 0;
}

void Dialer::step() {
  std::erase_if(attempts_, [](const std::unique_ptr<Outbound>& attempt) { return attempt->overdue(); });
  if (next_ == 0) lookUp();
  beginNext();
  if (attempts_.empty()) return endRound();
  timer_.startAt(wiring_.host.now() + kBetweenAddresses);
}

void Dialer::beginNext() {
  while (next_ < addresses_.size()) {
    try {
      auto attempt = std::make_unique<Outbound>(wiring_, addresses_[next_++], peer_, CK_LANE_CONTROL);
      attempt->connection().onReady([this, ready = attempt.get()] { advance(*ready); });
      attempts_.push_back(std::move(attempt));
      return;
    } catch (const Error& failure) {
      note(failure);
    }
  }
}

void Dialer::endRound() {
  next_ = 0;
  const std::optional<Error> refusal = std::exchange(refusal_, std::nullopt);
  timer_.startAt(wiring_.host.now() + (refusal ? kPauseAfterRefusal : pause()));
  if (refusal) outcomes_.refused(*refusal);
}

void Dialer::advance(Outbound& attempt) {
  const auto place = std::find_if(attempts_.begin(), attempts_.end(),
                                  [&](const auto& each) { return each.get() == &attempt; });
  try {
    attempt.receive();
    attempt.connection().flush();
  } catch (const Error& failure) {
    note(failure);
    attempts_.erase(place);
    return step();
  }
  if (!attempt.welcomed()) return;
  std::unique_ptr<Outbound> winner = std::move(*place);
  stop();
  outcomes_.connected(std::move(winner));
}

// An unreachable address is not reported: that is expected of a peer that is down.
void Dialer::note(const Error& failure) {
  if (failure.status() != CK_UNAVAILABLE) refusal_ = failure;
}

// The previous addresses are tried during the lookup, and are kept if it fails.
void Dialer::lookUp() {
  if (wiring_.host.now() < lookUpAt_) return;
  lookUpAt_ = kNever;
  resolver_.resolve(endpoint_, [this](const net::PoolResolver::Answer& response) {
    lookUpAt_ = wiring_.host.now() + kBetweenLookUps;
    if (response.addresses.empty()) {
      if (active() && addresses_.empty()) outcomes_.refused(Error(CK_UNAVAILABLE, response.problem));
      return;
    }
    if (std::ranges::is_permutation(response.addresses, addresses_)) return;
    addresses_ = net::byTurns(response.addresses);
    if (!active()) return;
    stop();
    start();
  });
}

}  // namespace clusterkit::tls_transport
