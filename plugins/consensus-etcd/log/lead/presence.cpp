#include "log/lead/presence.hpp"

#include <algorithm>
#include <utility>

#include "log/wire/codec.hpp"

namespace clusterkit::etcd {

bool Presence::holds() const {
  if (lease_ == 0 || context_.now() >= validUntil_) return false;
  const auto own = reader_.view().holders.find(context_.self.id);
  return own != reader_.view().holders.end() && own->second.run == context_.run &&
         own->second.lease == lease_;
}

// The lease of a process that has ended expires within its TTL, or somewhat later if etcd has an election.
std::optional<Problem> Presence::problem() const {
  if (!rival_) return std::nullopt;
  const bool isLater = rival_->boot > context_.local.previousBoot;
  const Duration ttl = std::max<Duration>(std::chrono::seconds(rival_->seconds), context_.lease());
  if (!isLater && reader_.view().surveyedAt - rivalSince_ <= 2 * ttl) return std::nullopt;
  return Problem{
      CK_PROBLEM_DUPLICATE,
      "another process holds the lease of this member in etcd, so one of the two runs on a copy "
      "of the other's data directory: stop the copy, move its data directory aside, give it a node.id "
      "of its own and let it join (cluster.seeds)"};
}

void Presence::advance(bool wanted, std::uint64_t unreachableEpoch) {
  if (!wanted) rival_.reset();
  if (!wanted || isBlocked()) return giveUp();
  if (!leasing_ && context_.due(leaseAt_)) lease_ == 0 ? grant() : renew();
  if (lease_ == 0 || context_.due(validUntil_)) return;

  const View& view = reader_.view();
  const Holder holder{context_.local.boot, context_.run, lease_, static_cast<std::uint64_t>(ttl_.count()),
                      unreachableEpoch};
  const auto own = view.holders.find(context_.self.id);
  const bool isShown = own != view.holders.end() && own->second == holder;
  if (!isShown && !announcing_ && view.survey >= awaitedSurvey_ && context_.due(announceAt_))
    announce(holder);
}

bool Presence::isBlocked() {
  const auto own = reader_.view().holders.find(context_.self.id);
  if (own == reader_.view().holders.end() || own->second.run == context_.run) {
    rival_.reset();
    return false;
  }
  // An engine that is down expires no lease.
  if (!rival_ || rival_->run != own->second.run || (context_.health.isFailing() && !problem()))
    rivalSince_ = context_.now();
  rival_ = own->second;
  return true;
}

MonotonicTime Presence::retryAfter(const Response& response) const {
  const bool lasts = response.outcome == Outcome::Full || response.outcome == Outcome::Denied;
  return context_.now() + (lasts ? context_.longPause() : 4 * context_.shortPause());
}

// The engine counts from the arrival of the request, and its clock may run faster than this node's.
void Presence::extend(MonotonicTime sentAt, std::chrono::seconds ttl) {
  const Duration span =
      std::clamp<std::chrono::seconds>(ttl, std::chrono::seconds(1), std::chrono::hours(24));
  validUntil_ = sentAt + span * 9 / 10;
  leaseAt_ = sentAt + span / 3;
}

void Presence::grant() {
  leasing_ = true;
  context_.grant([this, sentAt = context_.now()](const Response& response) {
    leasing_ = false;
    leaseAt_ = retryAfter(response);
    if (response.outcome != Outcome::Done) return;
    lease_ = response.lease;
    ttl_ = std::min<std::chrono::seconds>(response.ttl, std::chrono::hours(24));
    extend(sentAt, response.ttl);
  });
}

void Presence::renew() {
  leasing_ = true;
  context_.renew(lease_, [this, lease = lease_, sentAt = context_.now()](const Response& response) {
    leasing_ = false;
    if (lease != lease_) return;
    if (response.outcome == Outcome::Done) return extend(sentAt, response.ttl);
    if (response.outcome == Outcome::LeaseGone)
      lease_ = 0;
    else
      leaseAt_ = retryAfter(response);
    awaitedSurvey_ = reader_.askSurvey();
  });
}

void Presence::announce(const Holder& holder) {
  announcing_ = true;
  const std::string key = context_.keys.holder(context_.self.id);
  Transaction transaction = context_.owned();
  transaction.conditions.push_back({key, reader_.view().ownHolderBytes});
  transaction.puts.push_back({key, encode(holder), holder.lease});
  context_.write(std::move(transaction), [this, lease = holder.lease](const Response& response) {
    announcing_ = false;
    awaitedSurvey_ = reader_.askSurvey();
    if (response.outcome != Outcome::Done) announceAt_ = retryAfter(response);
    if (response.outcome != Outcome::LeaseGone || lease != lease_) return;
    lease_ = 0;
    leaseAt_ = context_.now();
  });
}

// If the request is lost, the lease expires after its TTL.
void Presence::giveUp() {
  if (lease_ == 0) return;
  context_.engine.revoke(std::exchange(lease_, 0), [](const Response&) {});
  leaseAt_ = context_.now();
}

}  // namespace clusterkit::etcd
