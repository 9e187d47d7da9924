#include "controller/leader_sessions.hpp"

#include <utility>

namespace clusterkit {
namespace {

// This limits the ends in flight. Many sessions expire together when their programs fail.
constexpr std::size_t kMaxEnding = 64;

Failure noSuchSession(const std::string& id) { return {Status::NotFound, "there is no session " + id}; }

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

}  // namespace clusterkit
