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

constexpr Duration kEndLimit = 10s;
constexpr Duration kEndRetry = 200ms;
constexpr Duration kAskAgain = 5s;      // after a restore: an operator may end the wait early
constexpr std::size_t kMaxEnding = 64;  // at once; many expire together when their programs do

struct LockRequest {
  LockSpace space;
  std::string_view key, session;
  std::optional<std::size_t> place = {};  // in its transaction
  bool freedBefore = false;               // by an earlier change of the transaction
};

bool frees(const ConsulChange& change, std::string_view key) {
  using Kind = ConsulChange::Kind;
  if (change.kind == Kind::DeleteTree) return key.starts_with(change.key);
  return (change.kind == Kind::Unlock || change.kind == Kind::Delete) && change.key == key;
}

std::vector<LockRequest> lockRequestsOf(const CommandBody& body) {
  if (const auto* one = std::get_if<AcquireLock>(&body)) return {{LockSpace::Values, one->key, one->session}};
  const auto* many = std::get_if<ChangeConsulValues>(&body);
  if (many == nullptr) return {};
  std::vector<LockRequest> wishes;
  for (std::size_t i = 0; i < many->changes.size(); ++i) {
    const ConsulChange& change = many->changes[i];
    if (change.kind != ConsulChange::Kind::Lock) continue;
    const bool freed =
        std::ranges::any_of(std::span(many->changes).first(i),
                            [&](const ConsulChange& earlier) { return frees(earlier, change.key); });
    wishes.push_back({LockSpace::Consul, change.key, change.session, i, freed});
  }
  return wishes;
}

Result<Command> parseLockCommand(const std::string& bytes) {
  auto decoded = decodeCommand(bytes);
  auto* command = std::get_if<Command>(&decoded);
  if (command == nullptr || lockRequestsOf(command->body).empty())
    return Failure{Status::Invalid, "the request for a lock cannot be read"};
  return std::move(*command);
}

Failure noSuchSession(const std::string& id) { return {Status::NotFound, "there is no session " + id}; }

// Clients try again after `pause`.
Outcome delayed(Duration left, const std::string& why, Duration pause) {
  const auto millis = [](Duration time) {
    return std::chrono::ceil<std::chrono::milliseconds>(time).count();
  };
  return {OutcomeCode::LockDelayed,
          {},
          static_cast<std::uint64_t>(millis(std::min(left, pause))),
          why + ": nobody gets the lock for another " + std::to_string(millis(left)) + " ms"};
}

// A session must be able to end at any time, so its delays are refused when it takes the locks.
std::optional<Outcome> noRoomForDelay(const ClusterState& state, const SessionKeeper& keeper,
                                      const LockRequest& wish, MonotonicTime now) {
  const Session* session = state.sessions.find(wish.session);
  const bool holdsIt = !wish.freedBefore && state.findLock(wish.space, wish.key) != nullptr;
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

LeaderSessions::LeaderSessions(EventLoop& loop, Log& log, Coordinator& coordinator)
    : loop_(loop), log_(log), coordinator_(coordinator) {}

LeaderSessions::~LeaderSessions() {
  if (waking_) loop_.cancel(waking_);
}

void LeaderSessions::onState(const ClusterState& state, ClusterObserver::Events events) {
  keeper_.onState(state, events, loop_.now());
  wake();
}

void LeaderSessions::takeOffice() {
  ++office_;
  keeper_.onBecomeLeader(coordinator_.current(), loop_.now());
  if (const Duration wait = keeper_.lockWait(loop_.now()); wait > Duration{})
    log_.warn("locks_wait", {{"for_ms", wait}, {"reason", "a holder from before the restore may still run"}});
  wake();
}

void LeaderSessions::leaveOffice() {
  if (office_ % 2 == 0) return;
  ++office_;
  ending_ = 0;
  keeper_.onStepDown();
  if (waking_) loop_.cancel(std::exchange(waking_, {}));
}

void LeaderSessions::wake() {
  const MonotonicTime next = keeper_.nextExpiry();
  if (next == MonotonicTime::max() || ending_ >= kMaxEnding || (waking_ && wakesAt_ <= next)) return;
  if (waking_) loop_.cancel(waking_);
  wakesAt_ = next;
  waking_ = loop_.timerAt(next, [this] {
    waking_ = {};
    endExpired();
  });
}

void LeaderSessions::endExpired() {
  for (const std::string& id : keeper_.takeExpired(loop_.now(), kMaxEnding - ending_)) end(id);
  if (keeper_.takeResumption(loop_.now())) resumeLocks();
  wake();
}

// So that no later leader waits again.
void LeaderSessions::resumeLocks() {
  coordinator_.propose(
      ResumeLocks{}, {}, loop_.now() + kEndLimit,
      [this, alive = lifetime_.watch(), office = office_](const WriteResult& result) {
        if (alive.expired() || office != office_) return;
        if (result.fate == WriteResult::Fate::Applied) return log_.info("locks_resumed");
        keeper_.resumeAgain(loop_.now() + kEndRetry);
        wake();
      },
      Route::HereOnly);
}

void LeaderSessions::end(const std::string& id) {
  ++ending_;
  coordinator_.propose(
      EndSession{id, SessionEnd::Expired}, {}, loop_.now() + kEndLimit,
      [this, alive = lifetime_.watch(), office = office_, id](const WriteResult& result) {
        if (alive.expired() || office != office_) return;
        --ending_;
        if (result.fate == WriteResult::Fate::Applied)
          log_.info("session_expired", {{"session", id}});
        else
          keeper_.stillThere(id, loop_.now() + kEndRetry);
        wake();
      },
      Route::HereOnly);
}

// The time counts from now, and a majority must say after now that this node still leads: a newer leader, if there is
// one, then gives the session its whole time later than now.
LocalRefusal LeaderSessions::renew(const RenewSessionDuty& duty, MonotonicTime deadline, DutyAnswer& answer) {
  if (coordinator_.current().sessions.find(duty.session) == nullptr) return noSuchSession(duty.session);
  // Until its end is committed, another leader could still keep the session. The asking node retries.
  if (!keeper_.renew(coordinator_.current(), duty.session, loop_.now()))
    return Failure{Status::Unavailable,
                   "session " + duty.session + " has expired, and its end is not committed yet"};
  wake();
  coordinator_.readBarrier(deadline, [this, alive = lifetime_.watch(), office = office_, id = duty.session,
                                      a = std::move(answer)](const Result<LogIndex>& confirmed) mutable {
    if (alive.expired() || office != office_ || !confirmed)
      return a(Failure{Status::NotLeader, "leadership was lost meanwhile"});
    if (coordinator_.current().sessions.find(id) == nullptr) return a(noSuchSession(id));
    DutyResult result;
    result.index = keeper_.changedAt(id);
    a(std::move(result));
  });
  return std::nullopt;
}

// A lock that is held is refused here: a command would find it free, without its delay, when the holder's session ends
// before it.
std::optional<Outcome> LeaderSessions::whyNotNow(const CommandBody& body) const {
  const ClusterState& state = coordinator_.current();
  for (const LockRequest& wish : lockRequestsOf(body)) {
    auto refusal = wish.freedBefore ? std::nullopt : whyNotAcquire(state, wish.space, wish.key, wish.session);
    const Duration delay = keeper_.delayOf(wish.space, wish.key, loop_.now());
    const Duration wait = keeper_.lockWait(loop_.now());
    if (!refusal && wait > delay)
      refusal = delayed(wait, "the cluster was restored, and a holder from before may still run", kAskAgain);
    if (!refusal && delay > Duration{})
      refusal = delayed(delay, "the session that held the lock has just ended", delay);
    if (!refusal) refusal = noRoomForDelay(state, keeper_, wish, loop_.now());
    if (!refusal) continue;
    refusal->index = state.appliedIndex;
    if (wish.place) refusal->version = *wish.place;
    return refusal;
  }
  return std::nullopt;
}

LocalRefusal LeaderSessions::acquire(const AcquireLockDuty& duty, MonotonicTime deadline,
                                     DutyAnswer& answer) {
  Result<Command> read = parseLockCommand(duty.command);
  if (!read) return read.failure();
  Command& command = read.value();
  const ClusterState& state = coordinator_.current();
  // What became of a repeated request is in the state, whoever has the lock now.
  const bool repeated = command.idempotency && state.idempotency.find(command.idempotency->key) != nullptr;
  if (auto refusal = repeated ? std::nullopt : whyNotNow(command.body))
    return dutyResultOf({WriteResult::Fate::Applied, *std::move(refusal), Status::Ok, {}}, state.facts->id);
  auto answered = [cluster = state.facts->id, a = std::move(answer)](const WriteResult& result) mutable {
    a(dutyResultOf(result, cluster));
  };
  coordinator_.propose(std::move(command.body), {std::move(command.idempotency), std::move(command.by)},
                       deadline, std::move(answered), Route::HereOnly);
  return std::nullopt;
}

}  // namespace clusterkit
