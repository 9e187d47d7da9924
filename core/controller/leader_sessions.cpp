#include "controller/leader_sessions.hpp"

#include <algorithm>
#include <span>
#include <utility>
#include <vector>

#include "cluster/codec/command_codec.hpp"
#include "controller/admission.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// Clients retry this often during the wait after a restore, because an operator may end that wait early.
constexpr Duration kAskAgain = 5s;
// This limits the ends in flight. Many sessions expire together when their programs fail.
constexpr std::size_t kMaxEnding = 64;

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

Failure noSuchSession(const std::string& id) { return {Status::NotFound, "there is no session " + id}; }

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

}  // namespace

LeaderSessions::LeaderSessions(EventLoop& loop, Log& log, Coordinator& coordinator, SessionKeeper& keeper)
    : loop_(loop),
      log_(log),
      coordinator_(coordinator),
      keeper_(keeper),
      proposer_(loop, coordinator, *this, kMaxEnding) {
  keeper_.onBecomeLeader(coordinator_.current(), loop_.now());
  if (const Duration wait = keeper_.lockWait(loop_.now()); wait > Duration{})
    log_.warn("locks_wait", {{"for_ms", wait}, {"reason", "a holder from before the restore may still run"}});
  proposer_.schedule();
}

void LeaderSessions::proposeDue(std::size_t maxEnds) {
  for (const std::string& id : keeper_.takeExpired(loop_.now(), maxEnds)) end(id);
  if (keeper_.takeResumption(loop_.now())) resumeLocks();
}

// Records that the wait after a restore is over, so that no later leader waits again.
void LeaderSessions::resumeLocks() {
  auto done = [this](const WriteResult&, std::optional<MonotonicTime> retryAt) {
    if (retryAt)
      keeper_.resumeAgain(*retryAt);
    else
      log_.info("locks_resumed");
  };
  proposer_.proposeOther(ResumeLocks{}, lifetime_.guard(done));
}

void LeaderSessions::end(const std::string& id) {
  auto done = [this, id](const WriteResult&, std::optional<MonotonicTime> retryAt) {
    if (retryAt)
      keeper_.stillThere(id, *retryAt);
    else
      log_.info("session_expired", {{"session", id}});
  };
  proposer_.proposeEnd(EndSession{id, SessionEnd::Expired}, lifetime_.guard(std::move(done)));
}

// The TTL counts from now, and a majority must confirm afterwards that this node still leads. So any newer
// leader starts the session's full TTL later than now.
LocalRefusal LeaderSessions::renew(const RenewSessionDuty& duty, MonotonicTime deadline,
                                   DutyAnswer& respond) {
  if (coordinator_.current().sessions.find(duty.session) == nullptr) return noSuchSession(duty.session);
  // Until its end is committed, a new leader could still keep the session. The requesting node retries.
  if (!keeper_.renew(coordinator_.current(), duty.session, loop_.now()))
    return Failure{Status::Unavailable,
                   "session " + duty.session + " has expired, and its end is not committed yet"};
  proposer_.schedule();
  coordinator_.readBarrier(deadline, [this, alive = lifetime_.watch(), id = duty.session,
                                      a = std::move(respond)](const Result<LogIndex>& confirmed) mutable {
    if (alive.expired() || !confirmed) return a(Failure{Status::NotLeader, "leadership was lost meanwhile"});
    if (coordinator_.current().sessions.find(id) == nullptr) return a(noSuchSession(id));
    DutyResult result;
    result.index = keeper_.changedAt(id);
    a(std::move(result));
  });
  return std::nullopt;
}

// A held lock is refused here, and not left to apply. If the holder's session ended just before the command
// was applied, the command would find the lock free and skip its lock delay.
std::optional<Outcome> LeaderSessions::whyNotNow(const CommandBody& body) const {
  const ClusterState& state = coordinator_.current();
  for (const LockRequest& request : lockRequestsOf(body)) {
    auto refusal = request.freedBefore ? std::nullopt
                                       : whyNotAcquire(state, request.space, request.key, request.session);
    // A held lock has no delay. The keeper misses an acquisition whose event a snapshot no longer has.
    const bool held = state.findLock(request.space, request.key) != nullptr;
    const Duration delay =
        held ? Duration{} : keeper_.delayOf(request.space, request.key, loop_.now(), request.session);
    const Duration wait = keeper_.lockWait(loop_.now());
    if (!refusal && wait > delay)
      refusal = delayed(wait, "the cluster was restored, and a holder from before may still run", kAskAgain);
    if (!refusal && delay > Duration{})
      refusal = delayed(delay, "its holder has just lost the lock, and may still be running", delay);
    if (!refusal) refusal = noRoomForDelay(state, keeper_, request, loop_.now());
    if (!refusal) continue;
    refusal->index = state.appliedIndex;
    if (request.place) refusal->version = *request.place;
    return refusal;
  }
  return std::nullopt;
}

LocalRefusal LeaderSessions::acquire(const AcquireLockDuty& duty, MonotonicTime deadline,
                                     DutyAnswer& respond) {
  Result<Command> read = parseLockCommand(duty.command);
  if (!read) return read.failure();
  Command& command = read.value();
  const ClusterState& state = coordinator_.current();
  // The state has the outcome of a repeated request, regardless of who holds the lock now.
  const bool repeated = command.idempotency && state.idempotency.find(command.idempotency->key) != nullptr;
  if (auto refusal = repeated ? std::nullopt : whyNotNow(command.body))
    return dutyResultOf({WriteResult::Fate::Applied, *std::move(refusal), Status::Ok, {}}, state.facts->id);
  // The earlier request may get the lock and lose it again before this one is applied, which would then skip
  // the lock delay. The requesting node retries.
  std::set<std::string> locks;
  for (const LockRequest& request : lockRequestsOf(command.body))
    if (!repeated) locks.insert(lockName(request.space, request.key));
  if (std::ranges::any_of(locks, [this](const std::string& lock) { return proposed_.contains(lock); }))
    return Failure{Status::Unavailable, "an earlier request for the lock is not committed yet"};
  proposed_.insert(locks.begin(), locks.end());
  auto forget = lifetime_.guard([this, locks = std::move(locks)] {
    for (const std::string& lock : locks) proposed_.erase(lock);
  });
  auto responded = [cluster = state.facts->id, forget = std::move(forget),
                    a = std::move(respond)](const WriteResult& result) mutable {
    forget();
    a(dutyResultOf(result, cluster));
  };
  coordinator_.propose(std::move(command.body), {std::move(command.idempotency), std::move(command.by)},
                       deadline, std::move(responded), Route::HereOnly);
  return std::nullopt;
}

}  // namespace clusterkit
