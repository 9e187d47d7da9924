#include "groups/worker_health.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace clusterkit {
namespace {

// These times are in health periods. A death is remembered for longer than Kubernetes' restart backoff.
constexpr int kEarlyDeathPeriods = 3, kRememberedPeriods = 36;
constexpr std::size_t kMaxDeaths = 16;
// An evicted process that is still running joins again well within this time.
constexpr Duration kEvictionMemory = std::chrono::minutes(1);

}  // namespace

// The last request of a worker may precede its death by a third of its TTL.
Duration trialAfter(Duration lifetime, const WorkerRecord& worker) {
  return std::max(lifetime, Duration()) * 3 / 2 + healthPeriodOf(worker) / 2;
}

bool isEarlyDeath(Duration lifetime, const WorkerRecord& worker) {
  return lifetime < kEarlyDeathPeriods * healthPeriodOf(worker);
}

// An evicted process has not died, so it is no newcomer. If a crash loop held it back, the others would take
// its share and later have to release it. Workers that release slowly would then evict each other forever.
void WorkerHealth::onJoin(const std::string& id, const std::string& run, MonotonicTime now) {
  Contact& contact = contacts_[id] = Contact();
  contact.joinedAt = contact.heardAt = contact.changedAt = now;
  if (const auto evicted = evictions_.extract(id); evicted && evicted.mapped().run == run)
    contact.joinedAt = evicted.mapped().joinedAt;
}

void WorkerHealth::onEviction(const std::string& id, const std::string& run, MonotonicTime now) {
  evictions_[id] = {run, contactOf(id).joinedAt, now + kEvictionMemory};
}

void WorkerHealth::onRenewal(const WorkerRecord& worker, std::optional<LogIndex> version, MonotonicTime now) {
  Contact& contact = contacts_[worker.id];
  contact.heardAt = now;
  contact.acknowledged = version;
  if (!version || *version >= contact.awaited) contact.awaited = {};
  if (contact.awaited || !version || *version >= worker.version) return;
  contact.awaited = worker.version;
  contact.awaitedSince = now;
}

std::optional<WorkerHealth::Death> WorkerHealth::earlyDeathOf(const WorkerRecord& worker,
                                                              MonotonicTime now) const {
  const Contact& contact = contactOf(worker.id);
  if (!contact.joinedAt || !isEarlyDeath(contact.heardAt - *contact.joinedAt, worker)) return std::nullopt;
  return Death{contact.heardAt, now + kRememberedPeriods * healthPeriodOf(worker),
               trialAfter(contact.heardAt - *contact.joinedAt, worker)};
}

void WorkerHealth::onExpiry(const WorkerRecord& worker, MonotonicTime now) {
  if (const auto death = earlyDeathOf(worker, now)) deaths_.push_back(*death);
  if (deaths_.size() > kMaxDeaths) deaths_.pop_front();
}

void WorkerHealth::penalize(const WorkerRecord& worker, std::string_view reason, MonotonicTime now) {
  Penalty& penalty = penalties_[worker.id];
  if (penalty.run != worker.run) penalty = Penalty();
  if (now >= penalty.endsAt) ++penalty.count;
  penalty.run = worker.run;
  penalty.reason = reason;
  // An evicted worker first waits for its lease to expire.
  penalty.endsAt = now + penaltyAfter(penalty.count, healthPeriodOf(worker)) +
                   (reason == kHeldForLostResponses ? worker.ttl : Duration());
  penalty.forgottenAt = penalty.endsAt + kRememberedPeriods * healthPeriodOf(worker);
}

// A live worker renews regularly, and reacts to a change of its grants at once. While a young one does not,
// later newcomers are held back, because a fast crash loop would take most partitions before the first lease
// expires.
void WorkerHealth::review(const GroupState& state, const Group& group, MonotonicTime now) {
  std::erase_if(penalties_, [now](const auto& one) { return now >= one.second.forgottenAt; });
  std::erase_if(evictions_, [now](const auto& one) { return now >= one.second.forgottenAt; });
  std::erase_if(deaths_, [now](const Death& one) { return now >= one.forgottenAt; });
  std::vector<Death> deaths(deaths_.begin(), deaths_.end());
  std::ranges::sort(deaths, {}, &Death::heardAt);
  crashLoopSince_ = deaths.size() >= 2 ? deaths[1].heardAt : MonotonicTime::max();
  state.forEachWorker(group.name, [&](const WorkerRecord& worker) {
    if (worker.status != WorkerStatus::Active) return;
    Contact& contact = contacts_[worker.id];
    const bool silent = contact.acknowledged.value_or(contact.version) < contact.version &&
                        contact.heardAt <= contact.changedAt;
    if (std::exchange(contact.version, worker.version) != worker.version && !silent) contact.changedAt = now;
    const bool overdue = contact.acknowledged && now - contact.heardAt > worker.ttl / 2;
    if (!overdue && (!silent || now - contact.changedAt < healthPeriodOf(worker) / 10)) return;
    if (const auto death = earlyDeathOf(worker, now)) {
      deaths.push_back(*death);
      crashLoopSince_ = std::min(crashLoopSince_, death->heardAt);
    }
  });
  if (!deaths.empty()) trial_ = std::ranges::max(deaths, {}, &Death::trial).trial;
}

const WorkerHealth::Contact& WorkerHealth::contactOf(const std::string& id) const {
  static const Contact none{};
  const auto known = contacts_.find(id);
  return known != contacts_.end() ? known->second : none;
}

bool WorkerHealth::missesResponses(const WorkerRecord& worker) const {
  const Contact& contact = contactOf(worker.id);
  return contact.awaited && contact.heardAt - contact.awaitedSince >= worker.ttl;
}

std::string_view WorkerHealth::whyHeldBack(const WorkerRecord& worker, MonotonicTime now) const {
  if (missesResponses(worker)) return kHeldForLostResponses;
  const Contact& contact = contactOf(worker.id);
  if (contact.joinedAt && *contact.joinedAt > crashLoopSince_ && contact.heardAt < *contact.joinedAt + trial_)
    return kHeldForCrashLoop;
  const auto penalty = penalties_.find(worker.id);
  const bool applies =
      penalty != penalties_.end() && penalty->second.run == worker.run && now < penalty->second.endsAt;
  return applies ? penalty->second.reason : std::string_view();
}

}  // namespace clusterkit
