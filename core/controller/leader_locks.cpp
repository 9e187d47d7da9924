#include "controller/leader_locks.hpp"

#include <algorithm>
#include <span>
#include <vector>

#include "cluster/apply/apply.hpp"
#include "cluster/apply/apply_locks.hpp"
#include "cluster/codec/command_codec.hpp"
#include "controller/admission.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// Clients retry this often during the wait after a restore, because an operator may end that wait early.
constexpr Duration kAskAgain = 5s;
// A grant that the consensus has not taken is proposed again after this pause.
constexpr Duration kGrantAgain = 200ms;
// No client waits for the result of a grant's proposal, so it stays in progress until it is decided.
constexpr Duration kGrantTimeout = 1h;
constexpr std::size_t kVisitsPerTurn = 256;

struct LockRequest {
  LockSpace space;
  std::string_view key, session;
  // In a transaction, this is the position of the change.
  std::optional<std::size_t> place = {};
  // An earlier change of the same transaction frees the lock.
  bool freedBefore = false;
};

// A deletion does not count, because the lock delay follows it.
bool frees(const ConsulChange& change, std::string_view key) {
  return change.kind == ConsulChange::Kind::Unlock && change.key == key;
}

std::vector<LockRequest> lockRequestsOf(const CommandBody& body) {
  if (const auto* one = std::get_if<AcquireLock>(&body)) return {{LockSpace::Values, one->key, one->session}};
  const auto* many = std::get_if<ChangeConsulValues>(&body);
  if (many == nullptr) return {};
  std::vector<LockRequest> requests;
  for (std::size_t i = 0; i < many->changes.size(); ++i) {
    const ConsulChange& change = many->changes[i];
    if (change.kind != ConsulChange::Kind::Lock) continue;
    const bool freed =
        std::ranges::any_of(std::span(many->changes).first(i),
                            [&](const ConsulChange& earlier) { return frees(earlier, change.key); });
    requests.push_back({LockSpace::Consul, change.key, change.session, i, freed});
  }
  return requests;
}

Result<Command> parseLockCommand(const std::string& bytes) {
  auto decoded = decodeCommand(bytes);
  auto* command = std::get_if<Command>(&decoded);
  if (command == nullptr || lockRequestsOf(command->body).empty())
    return Failure{Status::Invalid, "the request for a lock cannot be read"};
  return std::move(*command);
}

// Builds the refusal of a lock that stays unavailable for `left`. It tells the client to retry after `left`
// or `pause`, whichever is shorter.
Outcome delayed(Duration left, const std::string& why, Duration pause) {
  const auto millis = [](Duration time) {
    return std::chrono::ceil<std::chrono::milliseconds>(time).count();
  };
  return {OutcomeCode::LockDelayed,
          {},
          static_cast<std::uint64_t>(millis(std::min(left, pause))),
          why + ": nobody gets the lock for another " + std::to_string(millis(left)) + " ms"};
}

// A session must be able to end at any time, so the limit on lock delays is enforced when it acquires a lock.
std::optional<Outcome> noRoomForDelay(const ClusterState& state, const SessionKeeper& keeper,
                                      const LockRequest& request, MonotonicTime now) {
  const Session* session = state.sessions.find(request.session);
  const bool holdsIt = !request.freedBefore && state.findLock(request.space, request.key) != nullptr;
  if (session == nullptr || holdsIt || keeper.hasRoomForDelay(session->spec.lockDelay, now))
    return std::nullopt;
  const char* kind = session->spec.lockDelay > kShortLockDelay ? "more than" : "up to";
  return Outcome{OutcomeCode::QuotaExceeded,
                 {},
                 0,
                 std::to_string(kMaxLockDelays) + " locks of ended sessions are in a lock delay of " + kind +
                     " 1m already; release locks before their session ends, or give it a shorter lock delay"};
}

// A held lock is refused here, and not left to apply. If the holder's session ended just before the command
// was applied, the command would find the lock free and skip its lock delay.
std::optional<Outcome> whyNotNow(const ClusterState& state, const SessionKeeper& keeper,
                                 const LockRequest& request, MonotonicTime now) {
  auto refusal =
      request.freedBefore ? std::nullopt : whyNotAcquire(state, request.space, request.key, request.session);
  // A held lock has no delay. The keeper misses an acquisition whose event a snapshot no longer has.
  const bool held = state.findLock(request.space, request.key) != nullptr;
  const Duration delay = held ? Duration{} : keeper.delayOf(request.space, request.key, now, request.session);
  const Duration wait = keeper.lockWait(now);
  if (!refusal && wait > delay)
    refusal = delayed(wait, "the cluster was restored, and a holder from before may still run", kAskAgain);
  if (!refusal && delay > Duration{})
    refusal = delayed(delay, "its holder has just lost the lock, and may still be running", delay);
  if (!refusal) refusal = noRoomForDelay(state, keeper, request, now);
  if (refusal && request.place) refusal->version = *request.place;
  return refusal;
}

DutyResult resultOf(Outcome refusal, const ClusterState& state) {
  refusal.index = state.appliedIndex;
  return dutyResultOf({WriteResult::Fate::Applied, std::move(refusal), Status::Ok, {}}, state.facts->id)
      .value();
}

// Returns whether waiting can overcome a refusal.
bool isPassing(const Outcome& refusal) {
  return refusal.code == OutcomeCode::Locked || refusal.code == OutcomeCode::LockDelayed;
}

WriteHandler responding(DutyAnswer respond, const ClusterState& state) {
  return [cluster = state.facts->id, a = std::move(respond)](const WriteResult& result) mutable {
    a(dutyResultOf(result, cluster));
  };
}

// The requesting node retries after this failure.
Failure inProgress() { return {Status::Unavailable, "an earlier request for the lock is not committed yet"}; }

// A Release is a command with which a session gives up a lock of the key-value store.
struct Release {
  std::string key, session;
  bool mayExceedQuota = false;
};

std::optional<Release> releaseIn(const CommandBody& body, const ClusterState& state) {
  if (const auto* release = std::get_if<ReleaseLock>(&body)) {
    const StoredValue* value = state.findValue(release->key);
    return Release{release->key, release->session,
                   value == nullptr || release->bytes.size() > value->bytes.size()};
  }
  const auto* deletion = std::get_if<DeleteValue>(&body);
  if (deletion == nullptr || deletion->expectedVersion || !isFenceOf(deletion->fence, deletion->key))
    return std::nullopt;
  const LockRecord* lock = state.findLock(LockSpace::Values, deletion->key);
  if (lock == nullptr || lock->index != deletion->fence->number) return std::nullopt;
  return Release{lock->key, lock->session};
}

}  // namespace

LeaderLocks::LeaderLocks(EventLoop& loop, Coordinator& coordinator, const SessionKeeper& keeper)
    : loop_(loop), coordinator_(coordinator), keeper_(keeper), timer_(loop, [this] { visitDue(); }) {}

LocalRefusal LeaderLocks::acquire(const AcquireLockDuty& duty, MonotonicTime deadline, DutyAnswer& respond) {
  Result<Command> read = parseLockCommand(duty.command);
  if (!read) return read.failure();
  Command& command = read.value();
  const ClusterState& state = coordinator_.current();
  // The state has the outcome of a repeated request, regardless of who holds the lock now.
  if (!command.idempotency || state.idempotency.find(command.idempotency->key) == nullptr) {
    if (duty.waiter != 0 && std::holds_alternative<AcquireLock>(command.body))
      return takeTurn(duty, std::move(command), deadline, respond);
    const std::vector<LockRequest> requests = lockRequestsOf(command.body);
    for (const LockRequest& request : requests)
      if (auto refusal = whyNotNow(state, keeper_, request, loop_.now())) {
        // A lock with a queue is never free between two holders, so this session could never get it
        // otherwise.
        const auto* lock = std::get_if<AcquireLock>(&command.body);
        if (lock != nullptr && isPassing(*refusal) && queues_.hasQueue(lock->key))
          queues_.reserve(lock->key, lock->session);
        return resultOf(*std::move(refusal), state);
      }
    // The earlier request may get the lock and lose it again before this one is applied, which would then
    // skip the lock delay.
    for (const LockRequest& request : requests)
      if (proposed_.contains(lockName(request.space, request.key))) return inProgress();
    propose(std::move(command.body), {std::move(command.idempotency), std::move(command.by)}, deadline,
            responding(std::move(respond), state));
    return std::nullopt;
  }
  coordinator_.propose(std::move(command.body), {std::move(command.idempotency), std::move(command.by)},
                       deadline, responding(std::move(respond), state), Route::HereOnly);
  return std::nullopt;
}

LocalRefusal LeaderLocks::takeTurn(const AcquireLockDuty& duty, Command command, MonotonicTime deadline,
                                   DutyAnswer& respond) {
  const ClusterState& state = coordinator_.current();
  const AcquireLock lock = std::get<AcquireLock>(command.body);
  const auto proposed = proposed_.find(lockName(LockSpace::Values, lock.key));
  if (proposed != proposed_.end() && proposed->second == lock.session) return inProgress();
  std::optional<Outcome> refusal = whyNotInTurn(lock);
  if (!refusal) {
    propose(std::move(command.body), {std::move(command.idempotency), std::move(command.by)}, deadline,
            responding(std::move(respond), state));
    return std::nullopt;
  }
  const bool passes = isPassing(*refusal);
  DutyResult result = resultOf(*std::move(refusal), state);
  if (!passes || duty.wait <= Duration{}) {
    queues_.pause(lock.key, lock.session, duty.waiter, loop_.now() + (passes ? kTurnGrace : Duration{}));
    visitAt(lock.key, loop_.now());
    return result;
  }
  if (auto forgotten = command.idempotency ? outcomeOfRepeated(state, *command.idempotency) : std::nullopt)
    return resultOf(*std::move(forgotten), state);
  const bool entered = queues_.enter({lock, std::move(command.idempotency), std::move(command.by)},
                                     duty.waiter, loop_.now() + duty.wait);
  visitAt(lock.key, loop_.now());
  if (!entered) return result;
  // This response decides nothing, so it needs no read barrier.
  result.queuedIn = state.leader->term;
  respond(std::move(result));
  return std::nullopt;
}

std::optional<Outcome> LeaderLocks::whyNotInTurn(const AcquireLock& lock) {
  const ClusterState& state = coordinator_.current();
  if (auto refusal = whyNotNow(state, keeper_, {LockSpace::Values, lock.key, lock.session}, loop_.now()))
    return refusal;
  const auto goesTo = [](const std::string& session) {
    return Outcome{
        OutcomeCode::Locked, {}, 0, "the lock goes to session " + session + ", which asked earlier"};
  };
  if (const auto other = proposed_.find(lockName(LockSpace::Values, lock.key)); other != proposed_.end())
    return goesTo(other->second);
  if (state.findLock(LockSpace::Values, lock.key) != nullptr)
    return std::nullopt;  // It is the session's own.
  const LockQueues::Place* first = queues_.turn(lock.key, loop_.now());
  if (first != nullptr && first->session != lock.session) return goesTo(first->session);
  return std::nullopt;
}

void LeaderLocks::propose(CommandBody body, CommandRequest request, MonotonicTime deadline,
                          WriteHandler done) {
  std::vector<std::pair<LockSpace, std::string>> locks;
  for (const LockRequest& one : lockRequestsOf(body)) {
    proposed_.emplace(lockName(one.space, one.key), one.session);
    locks.emplace_back(one.space, one.key);
  }
  auto forget = lifetime_.guard([this, locks = std::move(locks)] {
    for (const auto& [space, key] : locks) {
      proposed_.erase(lockName(space, key));
      if (space == LockSpace::Values) visitAt(key, loop_.now());
    }
  });
  auto finished = [forget = std::move(forget), done = std::move(done)](WriteResult result) mutable {
    forget();
    done(std::move(result));
  };
  coordinator_.propose(std::move(body), std::move(request), deadline, std::move(finished), Route::HereOnly);
}

void LeaderLocks::abandon(const AbandonLockDuty& duty, DutyAnswer respond) {
  queues_.pause(duty.key, duty.session, duty.waiter, loop_.now());
  visitAt(duty.key, loop_.now());
  respond(DutyResult());
}

void LeaderLocks::onEvents(ClusterObserver::Events events) {
  for (const auto& event : events) {
    const auto* change = std::get_if<SessionChange>(&event->body);
    if (change == nullptr || change->space != LockSpace::Values) continue;
    switch (change->kind) {
      case SessionChange::Kind::Created: break;
      case SessionChange::Kind::Acquired: queues_.leave(change->key, change->session); break;
      case SessionChange::Kind::Released: visitAt(change->key, loop_.now()); break;
      case SessionChange::Kind::Ended:
        for (const std::string& key : queues_.leaveAll(change->session)) visitAt(key, loop_.now());
        break;
    }
  }
}

// The holder may lose the lock before its release is applied. The grant then skips the lock delay, which is
// harmless, because a holder that releases has stopped its work. A repeated request does not prove that.
void LeaderLocks::onProposed(const Command& command) {
  const ClusterState& state = coordinator_.current();
  const std::optional<Release> release = releaseIn(command.body, state);
  if (!release || !queues_.hasQueue(release->key)) return;
  if (command.idempotency && outcomeOfRepeated(state, *command.idempotency)) return;
  queues_.leave(release->key, release->session);
  const LockRecord* lock = state.findLock(LockSpace::Values, release->key);
  // A grant behind a refused release would be refused too, and the waiter would lose its turn.
  grantNext(release->key, lock != nullptr && lock->session == release->session && !release->mayExceedQuota);
}

void LeaderLocks::grantNext(const std::string& key, bool followsRelease) {
  const ClusterState& state = coordinator_.current();
  const MonotonicTime now = loop_.now();
  if (proposed_.contains(lockName(LockSpace::Values, key))) return;
  if (!followsRelease && state.findLock(LockSpace::Values, key) != nullptr) return;
  while (const LockQueues::Place* place = queues_.turn(key, now)) {
    if (!place->waits(now)) return visitAt(key, place->keptUntil);
    const auto refusal =
        whyNotNow(state, keeper_, {LockSpace::Values, key, place->session, {}, followsRelease}, now);
    if (!refusal) return grant(*place);
    if (refusal->code == OutcomeCode::LockDelayed)
      return visitAt(key, now + std::chrono::milliseconds(refusal->version));
    queues_.leave(key, place->session);  // Its client gets this refusal when its wait is over.
  }
}

// The idempotency key was new when the request entered the queue, and any use of it since would have ended
// the wait. So the request does not age, however many keys the cluster has forgotten meanwhile.
void LeaderLocks::grant(const LockQueues::Place& place) {
  LockQueues::Request request = *place.request;
  if (request.idempotency) request.idempotency->knownIndex = coordinator_.current().appliedIndex;
  auto done = [this, key = request.lock.key, session = place.session,
               waiter = place.waiter](const WriteResult& result) {
    if (result.fate != WriteResult::Fate::Applied) return visitAt(key, loop_.now() + kGrantAgain);
    if (!result.outcome.applied()) queues_.pause(key, session, waiter, loop_.now());
  };
  propose(std::move(request.lock), {std::move(request.idempotency), std::move(request.by)},
          loop_.now() + kGrantTimeout, lifetime_.guard(std::move(done)));
}

// A queue has one visit, and the latest call sets its time. A visit that comes too early sets the next one.
void LeaderLocks::visitAt(const std::string& key, MonotonicTime when) {
  if (const auto earlier = visitTimes_.extract(key)) visits_.erase({earlier.mapped(), key});
  if (!queues_.hasQueue(key)) return;
  visitTimes_.emplace(key, when);
  visits_.emplace(when, key);
  timer_.startNoLaterThan(when);
}

void LeaderLocks::visitDue() {
  for (std::size_t count = 0; count < kVisitsPerTurn; ++count) {
    if (visits_.empty() || visits_.begin()->first > loop_.now()) break;
    const std::string key = visits_.extract(visits_.begin()).value().second;
    visitTimes_.erase(key);
    grantNext(key, false);
  }
  if (!visits_.empty()) timer_.startNoLaterThan(visits_.begin()->first);
}

}  // namespace clusterkit
