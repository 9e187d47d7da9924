#include "controller/leases/value_expiry.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {

void ValueExpiry::onState(const ClusterState& state, ClusterObserver::Events events) {
  deadlines_.onState(state, events, loop_.now());
  scanLater();
  schedule();
}

void ValueExpiry::scanLater() {
  if (!deadlines_.isScanning() || std::exchange(scanPosted_, true)) return;
  loop_.post(lifetime_.guard([this] {
    scanPosted_ = false;
    deadlines_.scanMore(coordinator_.current());
    scanLater();
    schedule();
  }));
}

void ValueExpiry::setProposer(ExpiryProposer* proposer) {
  proposer_ = proposer;
  schedule();
}

void ValueExpiry::schedule() {
  if (proposer_ != nullptr) proposer_->schedule();
}

MonotonicTime ValueExpiry::nextExpiry() const {
  return proposing_ ? MonotonicTime::max() : std::max(deadlines_.next(), pausesUntil_);
}

void ValueExpiry::proposeDue(std::size_t) {
  const ExpireValues due = deadlines_.takeDue(coordinator_.current(), loop_.now());
  if (due.values.empty()) return;
  proposing_ = true;
  auto done = [this, due](const WriteResult&, std::optional<MonotonicTime> retryAt) {
    proposing_ = false;
    if (retryAt) pausesUntil_ = *retryAt;
    deadlines_.putBack(coordinator_.current(), due, loop_.now());
    schedule();  // The attached proposer may belong to a later term than the batch.
  };
  proposer_->proposeEnd(due, lifetime_.guard(std::move(done)));
}

}  // namespace clusterkit
