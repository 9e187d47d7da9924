#include "controller/leases/session_keeper.hpp"

#include <algorithm>
#include <unordered_set>

#include "cluster/codec/event_codec.hpp"

namespace clusterkit {
namespace {

// One onState() indexes at most this many delays, and drops at most this many of each kind.
constexpr std::size_t kDelaysPerState = 4096;

}  // namespace

void SessionKeeper::onState(const ClusterState& state, Events events, MonotonicTime now) {
  seed_ = state.facts->seed;
  for (Delays* delays : {&shortDelays_, &longDelays_}) delays->dropExpired(now);
  if (events.empty() && nextEvent_ != state.nextEvent) catchUp(state, now);
  for (const auto& event : events) {
    const auto* change = std::get_if<SessionChange>(&event->body);
    if (change == nullptr) continue;
    take(state, *change, now);
    noteReplayed(*change, event->stamp);
    if (change->kind == SessionChange::Kind::Ended)
      changedAt_.erase(change->session);
    else
      changedAt_[change->session] = event->index;
  }
  endReplayedDelays(state.lastStamp, now);
  indexPendingDelays(now);
  nextEvent_ = state.nextEvent;
  if (state.lockWait > Duration{}) return;
  waitsUntil_ = {};
  resumesAt_ = MonotonicTime::max();
}

bool SessionKeeper::takeResumption(MonotonicTime now) {
  if (now < resumesAt_) return false;
  resumesAt_ = MonotonicTime::max();
  return true;
}

void SessionKeeper::take(const ClusterState& state, const SessionChange& change, MonotonicTime now) {
  switch (change.kind) {
    case SessionChange::Kind::Created:
      if (const Session* session = state.sessions.find(change.session); session && leads_)
        countFrom(change.session, *session, now);
      return;
    case SessionChange::Kind::Acquired: return setDelay(change, now);
    case SessionChange::Kind::Released:
      if (change.lockDelay > Duration{}) setDelay(change, now);
      return;
    case SessionChange::Kind::Ended: return leases_.erase(change.session);
  }
}

void SessionKeeper::Delays::dropExpired(MonotonicTime now) {
  for (std::size_t count = 0; count < kDelaysPerState && oneIsOver(now); ++count, byEnd.pop()) {
    const auto known = ends.find(byEnd.top().second);
    if (known != ends.end() && known->second.end <= now) ends.erase(known);
  }
}

std::uint64_t SessionKeeper::hashOf(LockSpace space, std::string_view key) const {
  return sipHash(seed_, lockName(space, key));
}

// An acquisition has a lock delay of 0, which removes an earlier delay.
void SessionKeeper::setDelay(const SessionChange& change, MonotonicTime now) {
  const std::uint64_t lock = hashOf(change.space, change.key);
  pending_.push_back({lock, now, change.lockDelay, sipHash(seed_, change.session)});
  if (const auto earlier = replayedEnds_.extract(lock)) replayedByEnd_.erase({earlier.mapped(), lock});
}

void SessionKeeper::noteReplayed(const SessionChange& change, WallTime stamp) {
  const WallTime end = stamp + change.lockDelay;
  if (change.kind != SessionChange::Kind::Released || change.lockDelay == Duration{} || end >= startedAt_)
    return;
  const std::uint64_t lock = hashOf(change.space, change.key);
  replayedEnds_.emplace(lock, end);
  replayedByEnd_.emplace(end, lock);
}

void SessionKeeper::endReplayedDelays(WallTime lastStamp, MonotonicTime now) {
  while (!replayedByEnd_.empty() && replayedByEnd_.begin()->first < lastStamp) {
    const std::uint64_t lock = replayedByEnd_.extract(replayedByEnd_.begin()).value().second;
    replayedEnds_.erase(lock);
    pending_.push_back({lock, now, Duration{}});
  }
}

void SessionKeeper::indexPendingDelays(MonotonicTime now) {
  for (std::size_t count = 0; count < kDelaysPerState && !pending_.empty(); ++count, pending_.pop_front()) {
    const auto [lock, start, length, holder] = pending_.front();
    shortDelays_.ends.erase(lock);
    longDelays_.ends.erase(lock);
    if (start + length <= now) continue;
    Delays& delays = length > kShortLockDelay ? longDelays_ : shortDelays_;
    delays.ends.emplace(lock, Delays::Delay{start + length, holder});
    delays.byEnd.emplace(start + length, lock);
  }
}

// Replays the session events of a snapshot. A delay that is over according to the leaders' timestamps is
// skipped. An acquisition is queued only behind a pending delay, or a large journal would fill `pending_`.
void SessionKeeper::catchUp(const ClusterState& state, MonotonicTime now) {
  changedAt_.clear();
  snapshotIndex_ = state.appliedIndex;
  std::unordered_set<std::uint64_t> pendingLocks;
  for (const PendingDelay& one : pending_) pendingLocks.insert(one.lock);
  static const std::size_t kSessionChange = EventBody(SessionChange()).index();
  for (EventSeq seq = std::max(state.oldestEvent(), nextEvent_); seq < state.nextEvent; ++seq.value) {
    if (state.events.typeOf(seq) != kSessionChange) continue;
    const auto event = findEvent(state, seq);
    const auto& change = std::get<SessionChange>(event->body);
    if (change.kind == SessionChange::Kind::Acquired) {
      const std::uint64_t lock = hashOf(change.space, change.key);
      for (Delays* delays : {&shortDelays_, &longDelays_}) delays->ends.erase(lock);
      if (pendingLocks.erase(lock) != 0) setDelay(change, now);
    } else if (event->stamp + change.lockDelay >= state.lastStamp) {
      if (change.lockDelay > Duration{}) pendingLocks.insert(hashOf(change.space, change.key));
      take(state, change, now);
      noteReplayed(change, event->stamp);
    }
  }
}

void SessionKeeper::countFrom(const std::string& id, const Session& session, MonotonicTime now) {
  if (session.spec.ttl > Duration{}) leases_.set(id, now + session.spec.ttl);
}

void SessionKeeper::onBecomeLeader(const ClusterState& state, MonotonicTime now) {
  onStepDown();
  leads_ = true;
  startedAt_ = {};  // The replay is over, even if the clock has been set back since the start.
  for (const auto& entry : state.sessions) countFrom(entry.key, entry.value, now);
  if (state.lockWait > Duration{}) waitsUntil_ = resumesAt_ = now + state.lockWait;
}

void SessionKeeper::onStepDown() {
  leads_ = false;
  leases_.clear();
  resumesAt_ = MonotonicTime::max();
}

bool SessionKeeper::renew(const ClusterState& state, const std::string& id, MonotonicTime now) {
  const Session* session = state.sessions.find(id);
  if (session == nullptr || leases_.isEnding(id)) return false;
  countFrom(id, *session, now);
  return true;
}

LogIndex SessionKeeper::changedAt(const std::string& id) const {
  const auto known = changedAt_.find(id);
  return known != changedAt_.end() ? known->second : snapshotIndex_;
}

std::vector<std::string> SessionKeeper::takeExpired(MonotonicTime now, std::size_t most) {
  std::vector<std::string> expired;
  while (expired.size() < most) {
    auto id = leases_.takeExpired(now);
    if (!id) break;
    expired.push_back(*std::move(id));
  }
  return expired;
}

Duration SessionKeeper::delayOf(LockSpace space, std::string_view key, MonotonicTime now,
                                std::string_view session) const {
  const std::uint64_t lock = hashOf(space, key);
  const auto left = [&](MonotonicTime end, std::uint64_t holder) {
    return holder == sipHash(seed_, session) ? Duration{} : std::max(Duration{}, end - now);
  };
  const auto newest = std::ranges::find(pending_.rbegin(), pending_.rend(), lock, &PendingDelay::lock);
  if (newest != pending_.rend()) return left(newest->start + newest->length, newest->holder);
  for (const Delays* delays : {&shortDelays_, &longDelays_})
    if (const auto delay = delays->ends.find(lock); delay != delays->ends.end())
      return left(delay->second.end, delay->second.holder);
  return {};
}

// A delay that is over counts as free space, because a later onState() drops it.
bool SessionKeeper::hasRoomForDelay(Duration lockDelay, MonotonicTime now) const {
  const bool isLong = lockDelay > kShortLockDelay;
  const Delays& delays = isLong ? longDelays_ : shortDelays_;
  if (lockDelay == Duration{} || delays.ends.size() + pending_.size() < kMaxLockDelays ||
      delays.oneIsOver(now))
    return true;
  const auto runs = [&](const PendingDelay& one) {
    return (one.length > kShortLockDelay) == isLong && one.start + one.length > now;
  };
  return delays.ends.size() + static_cast<std::size_t>(std::ranges::count_if(pending_, runs)) <
         kMaxLockDelays;
}

}  // namespace clusterkit
