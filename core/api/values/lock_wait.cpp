#include "api/values/lock_wait.hpp"

#include <algorithm>
#include <memory>
#include <random>
#include <utility>

#include "api/common/api_answers.hpp"
#include "api/common/session_permissions.hpp"
#include "api/common/stalled_node.hpp"
#include "api/common/stream_authorization.hpp"
#include "api/common/subjects.hpp"
#include "facade/leader_calls.hpp"
#include "os/random.hpp"

namespace clusterkit::http {
namespace {

// The body of an acquisition, and its headers, say what a fencing check needs.
Response acquiredResponse(const std::string& key, LogIndex written, std::uint64_t lockIndex) {
  JsonText json;
  json.beginObject().field("key", key).field("version", written.value);
  json.field("index", written.value).field("lock_index", lockIndex).endObject();
  return jsonResponse(json.take())
      .with(kVersionHeader, std::to_string(written.value))
      .with(kLockIndexHeader, std::to_string(lockIndex));
}

// Once a request has been in the queue, only the leader can say that it was not granted.
Error withUnknownOutcome(Error error) {
  error.applied = Applied::unknown;
  return error;
}

std::uint64_t newWaiter() {
  thread_local std::mt19937_64 numbers(random64());
  return numbers() | 1;  // 0 means that a request does not wait.
}

struct LockWait {
  const Cluster& api;
  AcquireLock lock;
  std::uint64_t waiter;
  MonotonicTime until;
  WriteOptions options;
  StreamAuthorization permit;
};
using SharedWait = std::shared_ptr<const LockWait>;

void askLeader(Responder& responder, const SharedWait& wait, Duration left, bool wasQueued);

class LockPoll final : public LongPoll {
 public:
  LockPoll(SharedWait wait, LogIndex queuedAt, Term queuedIn)
      : wait_(std::move(wait)), queuedAt_(queuedAt), queuedIn_(queuedIn) {}
  LockPoll(const LockPoll&) = delete;
  LockPoll& operator=(const LockPoll&) = delete;
  ~LockPoll() override {
    if (!isAbandonable_) return;
    facade::abandonLock(wait_->api, {wait_->lock.key, wait_->lock.session, wait_->waiter}, clusterDeadline());
  }

  // A node that is behind the request may find its session missing when it gets there, whatever the entry.
  void describe(Interest& interest) const override {
    if (wait_->api.reader.state()->appliedIndex >= queuedAt_)
      interest.subjects = {subjectOf(Topic::Session, wait_->lock.session)};
  }

  std::optional<Response> look() override {
    const auto state = wait_->api.reader.state();
    const AcquireLock& wanted = wait_->lock;
    const LockRecord* lock = state->findLock(LockSpace::Values, wanted.key);
    isAbandonable_ = lock == nullptr || lock->session != wanted.session || lock->index <= queuedAt_;
    if (!isAbandonable_) return acquiredResponse(wanted.key, lock->index, lock->index.value);
    try {
      wait_->permit.require(*state);
      requireNotStalled(wait_->api);
    } catch (const RequestError& refused) {
      throw RequestError(withUnknownOutcome(refused.error()));
    }
    const bool hasNewLeader = state->leader && state->leader->term != queuedIn_;
    isDropped_ =
        state->appliedIndex >= queuedAt_ && (hasNewLeader || state->sessions.find(wanted.session) == nullptr);
    return std::nullopt;
  }

  Continuation resumed(bool last) override {
    const Duration left = std::max(Duration{}, wait_->until - std::chrono::steady_clock::now());
    if (last ? left > Duration{} : !isDropped_) return {};
    isAbandonable_ = false;
    return [wait = wait_, left](Responder& to) { askLeader(to, wait, left, true); };
  }

  Response giveUp() override {
    throw RequestError(ErrorCode::unavailable,
                       "the wait for the lock has ended early, because the connection is closing; ask again",
                       Applied::unknown);
  }

 private:
  const SharedWait wait_;
  const LogIndex queuedAt_;
  const Term queuedIn_;
  // The leader may still grant the lock, and nobody else will tell it if this poll ends. It is false until
  // the first look, because a poll that has not reached its loop may outlive the node.
  bool isAbandonable_ = false;
  bool isDropped_ = false;  // The leader no longer has the request.
};

void askLeader(Responder& responder, const SharedWait& wait, Duration left, bool wasQueued) {
  WriteOptions options = wait->options;
  options.deadline = clusterDeadline();
  auto done = [to = std::make_shared<Responder>(std::move(responder)), wait,
               wasQueued](const Answer<facade::LockTurn>& turn) {
    if (!turn)
      return to->fail(wasQueued ? withUnknownOutcome(errorOf(turn.failure())) : errorOf(turn.failure()));
    const auto& [outcome, queuedIn] = turn.value();
    if (queuedIn) return to->poll(wait->until, std::make_unique<LockPoll>(wait, outcome.index, queuedIn));
    if (!outcome.applied()) return to->fail(errorOf(outcome));
    to->respond(acquiredResponse(wait->lock.key, outcome.index, outcome.version));
  };
  facade::acquireInTurn(wait->api, wait->lock, wait->waiter, left, std::move(options), std::move(done));
}

}  // namespace

void acquireLock(const Cluster& api, Call& call, AcquireLock lock, std::optional<Duration> wait) {
  const auto state = api.reader.state();
  authorizeSession(call, *state, SessionUse::Lock, lock.session);
  WriteOptions options = writeOptions(call);
  if (!wait) {
    auto done = answerWrite(call.responder, [key = lock.key](const Outcome& outcome) {
      return acquiredResponse(key, outcome.index, outcome.version);
    });
    return facade::acquireLocks(api, std::move(lock), std::move(options), std::move(done));
  }
  const auto shared = std::make_shared<const LockWait>(api, std::move(lock), newWaiter(),
                                                       std::chrono::steady_clock::now() + *wait,
                                                       std::move(options), StreamAuthorization(call, *state));
  // Even a request with wait=0s enters the queue, so that it replaces an earlier one of its session.
  askLeader(call.responder, shared, std::max(*wait, Duration{1}), false);
}

}  // namespace clusterkit::http
