// Runs checks, explanations and simulations, which take too long for a loop, on threads of their own.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include "api/common/backends.hpp"
#include "api/explain/check_round.hpp"
#include "http/server/request_handler.hpp"
#include "runtime/workers.hpp"

namespace clusterkit::http {

// All HTTP threads of a node share one object. It is thread-safe, and only stop() blocks.
class Inquiries {
 public:
  using MakeRoutes = std::function<std::unique_ptr<RequestHandler>()>;
  // Computes a response, and may throw RequestError. `abort` is triggered when the node stops.
  using Work = std::function<Response(const AbortSwitch& abort)>;
  using Report = std::function<Response(const CheckRound&)>;
  // Continues a request without blocking, and may throw RequestError.
  using AfterRound = std::function<void(Responder&, const std::shared_ptr<const CheckRound>&)>;

  // `cluster` and `peers` must outlive this object. Threads and descriptors are created at the first request.
  Inquiries(const Cluster& cluster, const PeerClient* peers, MakeRoutes makeRoutes)
      : cluster_(cluster), peers_(peers), makeRoutes_(std::move(makeRoutes)) {}
  ~Inquiries() { stop(); }
  Inquiries(const Inquiries&) = delete;
  Inquiries& operator=(const Inquiries&) = delete;

  // Moves from `responder`, and responds with the result of `work`, or with 503 if too many requests wait.
  void answer(Responder& responder, Work work);
  // Acts as answer(), with a report of a recent round, of the round in progress, or of a new one.
  void check(Responder& responder, Report report);
  // Calls `next` with such a round, on this thread or on that of the check. It may move from `responder`.
  void afterRound(Responder& responder, AfterRound next);

  // Aborts the work in progress, waits for the threads, and refuses later requests. Call it on the control
  // thread.
  void stop();

 private:
  struct Waiter {
    Responder responder;
    AfterRound next;
  };

  void start(std::unique_ptr<ThreadWorkers>& threads, ThreadWorkers::Limits limits);
  void runRound();

  const Cluster& cluster_;
  const PeerClient* const peers_;
  const MakeRoutes makeRoutes_;
  std::unique_ptr<diagnosis::Source> own_;  // used only by the check's thread

  std::mutex mutex_;  // guards the rest
  bool stopped_ = false;
  std::shared_ptr<AbortSwitch> abort_;  // created once, before the first thread
  std::vector<Waiter> waiters_;         // not empty exactly while a round is in progress
  std::shared_ptr<const CheckRound> last_;
  MonotonicTime lastIsGoodUntil_{};
  std::unique_ptr<ThreadWorkers> checker_, explainers_;
};

}  // namespace clusterkit::http
