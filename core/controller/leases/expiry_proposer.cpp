#include "controller/leases/expiry_proposer.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace clusterkit {
namespace {

constexpr Duration kExpiryTimeout = std::chrono::seconds(10);
constexpr Duration kExpiryRetry = std::chrono::milliseconds(200);

}  // namespace

ExpiryProposer::ExpiryProposer(EventLoop& loop, Coordinator& coordinator, ExpirySource& source,
                               std::size_t maxOpenEnds)
    : loop_(loop),
      coordinator_(coordinator),
      source_(source),
      maxOpenEnds_(maxOpenEnds),
      timer_(loop, [this] { onTimer(); }) {}

void ExpiryProposer::schedule() {
  const MonotonicTime expiry = openEnds_ < maxOpenEnds_ ? source_.nextExpiry() : MonotonicTime::max();
  timer_.startNoLaterThan(std::min(expiry, source_.nextOtherWork()));
}

void ExpiryProposer::onTimer() {
  source_.proposeDue(maxOpenEnds_ - openEnds_);
  schedule();
}

void ExpiryProposer::submit(CommandBody command, std::size_t ends, Done done) {
  openEnds_ += ends;
  coordinator_.propose(
      std::move(command), {}, loop_.now() + kExpiryTimeout,
      [this, alive = lifetime_.watch(), &loop = loop_, ends,
       done = std::move(done)](const WriteResult& result) mutable {
        const bool committed = result.fate == WriteResult::Fate::Applied;
        done(result, committed ? std::nullopt : std::optional<MonotonicTime>(loop.now() + kExpiryRetry));
        if (alive.expired()) return;
        openEnds_ -= ends;
        schedule();
      },
      Route::HereOnly);
}

}  // namespace clusterkit
