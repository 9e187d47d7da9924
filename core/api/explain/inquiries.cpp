#include "api/explain/inquiries.hpp"

#include <pthread.h>

#include <algorithm>
#include <chrono>
#include <exception>

#include "api/explain/own_routes.hpp"
#include "http/common/errors.hpp"

namespace clusterkit::http {
namespace {

constexpr std::size_t kMaxCheckWaiters = 4096;
constexpr ThreadWorkers::Limits kChecker{.threads = 1, .queued = 1}, kExplainers{.threads = 2, .queued = 16};
// A round is reused for four times its duration, within these limits. So a cheap check is fresh, and an
// expensive one runs rarely.
constexpr Duration kMinRoundReuse = std::chrono::milliseconds(200), kMaxRoundReuse = std::chrono::seconds(1);
constexpr int kServesPerCost = 4;

Error busyError(const char* why) { return {ErrorCode::unavailable, why, Applied::no}; }

void runOrFail(Responder& responder, const std::function<void()>& step) {
  try {
    step();
  } catch (const RequestError& refused) {
    responder.fail(refused.error());
  } catch (const std::exception& broken) {
    responder.fail({ErrorCode::internal, broken.what(), Applied::no});
  }
}

// A request that is dropped from the queue gets 503, so that its client tries another node.
struct QueuedInquiry {
  explicit QueuedInquiry(Responder& taken) : responder(std::move(taken)) {}
  ~QueuedInquiry() { responder.fail(busyError("this node is busy with such requests, or is stopping")); }
  QueuedInquiry(const QueuedInquiry&) = delete;
  QueuedInquiry& operator=(const QueuedInquiry&) = delete;

  Responder responder;
};

}  // namespace

void Inquiries::start(std::unique_ptr<ThreadWorkers>& threads, ThreadWorkers::Limits limits) {
  if (stopped_) throw RequestError(busyError("this node is stopping"));
  if (!abort_) abort_ = std::make_shared<AbortSwitch>();
  if (!threads) threads = std::make_unique<ThreadWorkers>(limits);
}

void Inquiries::answer(Responder& responder, Work work) {
  const std::lock_guard lock(mutex_);
  start(explainers_, kExplainers);
  explainers_->tryRun([this, queued = std::make_shared<QueuedInquiry>(responder), work = std::move(work)] {
    pthread_setname_np(pthread_self(), "ck-explain");
    runOrFail(queued->responder, [&] { queued->responder.respond(work(*abort_)); });
  });
}

void Inquiries::check(Responder& responder, Report report) {
  afterRound(responder,
             [report = std::move(report)](Responder& to, const auto& round) { to.respond(report(*round)); });
}

void Inquiries::afterRound(Responder& responder, AfterRound next) {
  std::unique_lock lock(mutex_);
  start(checker_, kChecker);
  if (last_ && std::chrono::steady_clock::now() < lastIsGoodUntil_) {
    const auto round = last_;
    lock.unlock();
    return next(responder, round);
  }
  if (waiters_.size() >= kMaxCheckWaiters)
    throw RequestError(busyError("too many requests are waiting for the check"));
  waiters_.push_back({std::move(responder), std::move(next)});
  if (waiters_.size() == 1) checker_->tryRun([this] { runRound(); });
}

void Inquiries::runRound() {
  pthread_setname_np(pthread_self(), "ck-check");
  std::shared_ptr<const CheckRound> round;
  std::string failure;
  try {
    if (!own_) own_ = std::make_unique<OwnRoutes>(cluster_, makeRoutes_(), abort_);
    round =
        std::make_shared<const CheckRound>(makeCheckRound(*own_, cluster_.local.node().id, peers_, abort_));
  } catch (const std::exception& error) {
    failure = std::string("the check has failed: ") + error.what();
  }
  std::vector<Waiter> waiters;
  {
    const std::lock_guard lock(mutex_);
    waiters.swap(waiters_);
    last_ = round;
    if (round) {
      const Duration took = std::chrono::steady_clock::now() - round->begunAt;
      lastIsGoodUntil_ = round->begunAt + std::clamp(took * kServesPerCost, kMinRoundReuse, kMaxRoundReuse);
    }
  }
  for (Waiter& waiter : waiters) {
    if (round)
      runOrFail(waiter.responder, [&] { waiter.next(waiter.responder, round); });
    else
      waiter.responder.fail({ErrorCode::unavailable, failure, Applied::no});
  }
}

// The waiters fail first, because the aborted round would tell them that no node responds.
void Inquiries::stop() {
  std::vector<Waiter> waiters;
  {
    const std::lock_guard lock(mutex_);
    if (std::exchange(stopped_, true)) return;
    waiters.swap(waiters_);
  }
  for (Waiter& waiter : waiters) waiter.responder.fail(busyError("this node is stopping"));
  if (abort_) abort_->abort();
  if (checker_) checker_->finish();
  if (explainers_) explainers_->finish();
}

}  // namespace clusterkit::http
