// Requests that take too long for a loop. All HTTP threads of a node share one object. [any], and no call but stop() blocks.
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

class Inquiries {
 public:
  using MakeRoutes = std::function<std::unique_ptr<RequestHandler>()>;
  // `abort` is thrown when the node stops. May throw RequestError.
  using Work = std::function<Response(const AbortSwitch& abort)>;
  using Report = std::function<Response(const CheckRound&)>;

  // `cluster` and `peers` outlive it. Threads and descriptors are made at the first request.
  Inquiries(const Cluster& cluster, const PeerClient* peers, MakeRoutes makeRoutes)
      : cluster_(cluster), peers_(peers), makeRoutes_(std::move(makeRoutes)) {}
  ~Inquiries() { stop(); }
  Inquiries(const Inquiries&) = delete;
  Inquiries& operator=(const Inquiries&) = delete;

  // Both take the responder away, and answer 503 when too many wait.
  void answer(Responder& responder, Work work);
  // From a round that is young enough, the one under way, or a new one.
  void check(Responder& responder, Report report);

  // Ends what is under way at once, and takes nothing any more. [ctl]
  void stop();

 private:
  struct Waiter {
    Responder responder;
    Report report;
  };

  void start(std::unique_ptr<ThreadWorkers>& threads, ThreadWorkers::Limits limits);
  void runRound();

  const Cluster& cluster_;
  const PeerClient* const peers_;
  const MakeRoutes makeRoutes_;
  std::unique_ptr<diagnosis::Source> own_;  // of the check's thread

  std::mutex mutex_;  // guards the rest
  bool stopped_ = false;
  std::shared_ptr<AbortSwitch> abort_;  // made once, before the first thread
  std::vector<Waiter> waiters_;         // not empty: a round is under way
  std::shared_ptr<const CheckRound> last_;
  MonotonicTime lastIsGoodUntil_{};
  std::unique_ptr<ThreadWorkers> checker_, explainers_;
};

}  // namespace clusterkit::http
