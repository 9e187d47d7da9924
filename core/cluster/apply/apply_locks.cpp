// Acquires and releases locks, and ends the sessions that hold them.
#include "cluster/apply/apply_locks.hpp"

#include "cluster/codec/collections.hpp"
#include "cluster/quota/quotas.hpp"

namespace clusterkit {
namespace {

std::string heldName(const LockRecord& lock) { return lock.session + keyOf(lock); }

std::string checkPrefix(const NodeId& node, std::string_view check) {
  return std::string(node).append(1, '\0').append(check).append(1, '\0');
}

Outcome noSession(std::string_view id) {
  return refused(OutcomeCode::NoSession, "there is no session " + std::string(id));
}

Outcome lockedBy(const ClusterState& state, const LockRecord& lock) {
  const Session* holder = state.sessions.find(lock.session);
  const std::string name = holder && !holder->spec.name.empty() ? " (" + holder->spec.name + ")" : "";
  return refused(OutcomeCode::Locked, "the lock is held by session " + lock.session + name, lock.index.value);
}

SessionChange sessionChangeOf(const ClusterState& state, const LockRecord& lock, SessionChange::Kind kind) {
  const Session* session = state.sessions.find(lock.session);
  SessionChange change{kind, lock.session, session ? session->spec.name : std::string()};
  change.space = lock.space;
  change.key = lock.key;
  change.lock = lock.index;
  return change;
}

// Releases a lock. Nobody can acquire it again for `delay`.
void drop(ApplyStep& step, const LockRecord& lock, Duration delay) {
  step.spend(2);
  SessionChange change = sessionChangeOf(step.state, lock, SessionChange::Kind::Released);
  change.lockDelay = delay;
  step.emit(std::move(change));
  step.state.heldLocks.erase(heldName(lock));
  step.state.locks.erase(keyOf(lock));
  if (lock.space == LockSpace::Consul) touchConsulValue(step, lock.key);
}

void deleteKey(ApplyStep& step, LockSpace space, const std::string& key) {
  switch (space) {
    case LockSpace::Values: return eraseValue(step, key);
    case LockSpace::Consul: return eraseConsulValue(step, key);
  }
}

std::size_t countLocksOf(const ClusterState& state, std::string_view session) {
  std::size_t count = 0;
  for (auto held = state.heldLocks.from(session); held && held->key.starts_with(session); ++held) ++count;
  return count;
}

// Writes like SetValue, but empty `bytes` keep the content of an existing value. Either way the value's
// version becomes this index.
Outcome write(ApplyStep& step, const std::string& key, const SharedText& bytes) {
  const StoredValue* present = step.state.findValue(key);
  return applyBody(step, SetValue{key, present && bytes.empty() ? present->bytes : bytes, {}});
}

}  // namespace

std::optional<Outcome> whyNotAcquire(const ClusterState& state, LockSpace space, std::string_view key,
                                     std::string_view session) {
  if (!state.sessions.find(session)) return noSession(session);
  const LockRecord* present = state.findLock(space, key);
  if (present && present->session != session) return lockedBy(state, *present);
  if (!present && countLocksOf(state, session) >= kMaxLocksOfSession)
    return refused(OutcomeCode::QuotaExceeded, "a session may hold 1000 locks");
  return beyondQuota(state, lockQuota(state), 0, present ? 0 : lockWeight(key));
}

LogIndex acquire(ApplyStep& step, LockSpace space, const std::string& key, const std::string& session) {
  if (const LockRecord* own = step.state.findLock(space, key)) return own->index;
  const LockRecord lock{space, key, session, step.index};
  put(step.state.locks, step.seed(), lock);
  step.state.heldLocks.set(heldName(lock), keyOf(lock), 0);
  step.emit(sessionChangeOf(step.state, lock, SessionChange::Kind::Acquired));
  return lock.index;
}

std::optional<Outcome> whyNotRelease(const ClusterState& state, LockSpace space, std::string_view key,
                                     std::string_view session) {
  const LockRecord* present = state.findLock(space, key);
  if (!present) return refused(OutcomeCode::NotLocked, "nobody holds the lock");
  if (present->session != session) return lockedBy(state, *present);
  return std::nullopt;
}

void release(ApplyStep& step, LockSpace space, std::string_view key) {
  if (const LockRecord* present = step.state.findLock(space, key)) drop(step, LockRecord(*present), {});
}

void revoke(ApplyStep& step, LockSpace space, std::string_view key) {
  const LockRecord* present = step.state.findLock(space, key);
  if (present == nullptr) return;
  const bool delays = step.state.level >= kDeletionDelayLevel;
  drop(step, LockRecord(*present),
       delays ? step.state.sessions.find(present->session)->spec.lockDelay : Duration{});
}

bool isFenceOf(const std::optional<Fence>& fence, std::string_view key) {
  return fence && fence->group.empty() && fence->name == key;
}

void endSession(ApplyStep& step, const std::string& id, SessionEnd reason) {
  ClusterState& state = step.state;
  const Session* found = state.sessions.find(id);
  if (!found) return;
  const Session session = *found;
  std::vector<std::string> held;
  for (auto lock = state.heldLocks.from(id); lock && lock->key.starts_with(id); ++lock)
    held.push_back(lock->value);
  for (const std::string& name : held) {
    const LockRecord lock = *state.locks.find(name);
    drop(step, lock, session.spec.lockDelay);
    if (session.spec.behavior == SessionBehavior::Delete) deleteKey(step, lock.space, lock.key);
  }
  SessionChange change{SessionChange::Kind::Ended, id, session.spec.name};
  change.reason = toString(reason);
  step.emit(std::move(change));
  for (const std::string& check : session.spec.checks)
    state.sessionsByCheck.erase(checkPrefix(session.spec.node, check) + id);
  dropQueriesOf(step, id);
  state.sessions.erase(id);
  state.sessionsChangedAt = step.index;
}

void endSessionsOf(ApplyStep& step, const NodeId& removed) {
  std::vector<std::string> ids;
  for (const auto& entry : step.state.sessions)
    if (entry.value.spec.node == removed) ids.push_back(entry.key);
  for (const std::string& id : ids) endSession(step, id, SessionEnd::NodeRemoved);
}

// Any session may have acquired or lost a lock since the backup, and learns of that only by ending. A holder
// whose session cannot end by itself does not watch for that. Such a session keeps its locks, with fencing
// numbers above all lost ones, although its node is removed.
void doubtLocks(ApplyStep& step, Duration wait) {
  ClusterState& state = step.state;
  state.lockWait = wait;  // rule LockWait
  const auto sessions = state.sessions;
  for (const auto& entry : sessions) {
    Session session = entry.value;
    if (session.spec.ttl > Duration{} || !session.spec.checks.empty() ||
        countLocksOf(state, entry.key) == 0) {
      endSession(step, entry.key, SessionEnd::Restored);
      continue;
    }
    session.spec.node.clear();
    put(state.sessions, step.seed(), entry.key, session);
    state.sessionsChangedAt = step.index;
  }
  const Locks held = state.locks;
  for (const auto& entry : held) {
    LockRecord lock = entry.value;
    lock.index = step.index;
    put(state.locks, step.seed(), lock);
  }
}

Outcome applyBody(ApplyStep& step, const ResumeLocks&) {
  step.state.lockWait = {};
  return {};
}

void indexChecks(ClusterState& state, const std::string& id, const SessionSpec& spec) {
  for (const std::string& check : spec.checks)
    state.sessionsByCheck.set(checkPrefix(spec.node, check) + id, id, 0);
}

void failedCheck(ApplyStep& step, const NodeId& node, std::string_view check) {
  const std::string prefix = checkPrefix(node, check);
  std::vector<std::string> ids;
  for (auto at = step.state.sessionsByCheck.from(prefix); at && at->key.starts_with(prefix); ++at)
    ids.push_back(at->value);
  for (const std::string& id : ids) endSession(step, id, SessionEnd::CheckFailed);
}

Outcome applyBody(ApplyStep& step, const AcquireLock& command) {
  const auto& [key, bytes, session] = command;
  if (auto refusal = whyNotAcquire(step.state, LockSpace::Values, key, session)) return *std::move(refusal);
  Outcome outcome = write(step, key, bytes);
  if (outcome.applied()) outcome.version = acquire(step, LockSpace::Values, key, session).value;
  return outcome;
}

Outcome applyBody(ApplyStep& step, const ReleaseLock& command) {
  const auto& [key, bytes, session] = command;
  if (auto refusal = whyNotRelease(step.state, LockSpace::Values, key, session)) return *std::move(refusal);
  Outcome outcome = write(step, key, bytes);
  if (outcome.applied()) release(step, LockSpace::Values, key);
  return outcome;
}

}  // namespace clusterkit
