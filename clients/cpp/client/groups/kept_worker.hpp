// Keeps one run of a worker in its group.
#pragma once

#include <clusterkit/worker.hpp>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "clients/cpp/client/connections.hpp"
#include "clients/cpp/client/groups/worker_requests.hpp"
#include "clients/cpp/client/worker_state.hpp"
#include "os/alarm.hpp"
#include "os/pipe.hpp"

namespace clusterkit {

// KeptWorker renews the lease on a thread of its own, and tells its user which work to start and to stop.
// Times are on CLOCK_BOOTTIME. Any thread may use it, but only one at a time may call next().
class KeptWorker {
 public:
  struct Step {
    // If this is false, the work must stop, and the user calls stopped() once it has.
    bool starts = false;
    Grant grant;
  };
  struct Updates {
    std::vector<Step> steps;
    // A cause is not repeated until another one occurs or a request succeeds.
    std::vector<ClientError> problems;
    // The run has ended, and no further updates follow.
    bool left = false;
  };

  // Starts the thread, which joins the group. The callbacks of `options` are not used. `timeout` limits the
  // request that confirms a leave. Throws ClientError for an empty group name or a bad address.
  KeptWorker(const std::vector<std::string>& addresses, std::string group, const WorkerOptions& options,
             Access access, Duration timeout);
  // Stops the thread. Unless a leave has completed, the partitions stay assigned until the lease expires.
  ~KeptWorker();
  KeptWorker(const KeptWorker&) = delete;
  KeptWorker& operator=(const KeptWorker&) = delete;

  // Waits for the cluster's first final response, and returns false if there is none within `wait`. Throws
  // ClientError if it is a refusal that retrying cannot fix; then no further request is sent.
  bool awaitStart(Duration wait);
  ClientError lastFailure() const;
  // Returns the address of the node that renewed the lease last. It is empty before the join.
  std::string lastNode() const;

  // Waits for updates or a renewal, until `until`, or until the descriptor `other` is readable. Work is
  // stopped in time only while some thread is calling next().
  Updates next(MonotonicTime until = MonotonicTime::max(), int other = -1);
  // Reports that the work on `partition` has ended, so that the partition can be released.
  void stopped(const std::string& partition);
  // Begins to stop all work and to leave the group. Updates::left reports the end.
  void leave();

  const std::string& id() const { return id_; }
  std::vector<Grant> grants() const;
  void setLoad(const std::string& partition, double load);

 private:
  using Refusal = WorkerRequests::Refusal;
  enum class Start : std::uint8_t { Asking, Answered, Refused };
  struct Work {
    Grant grant;
    bool stopping = false;
  };

  // These functions run on the object's own thread.
  void keep();
  bool renew();
  void sendLeave();

  // These functions require mutex_. A returned Duration is the pause before the next request.
  Duration handleResponse(const WorkerState::Request& request, const http::ClientAnswer& response);
  bool accept(const WorkerState::Request& request, const WorkerState::Response& response);
  Duration fail(Refusal refusal, const ClientError& error);
  void takeFailures();
  void advance();
  void reportProblem(const std::string& cause, const ClientError& problem);
  bool hasLease() const { return state_.stopsAt() != MonotonicTime::max(); }
  bool isDone() const { return closing_ || start_ == Start::Refused || (leaving_ && state_.isIdle()); }

  const std::string group_, id_;
  const Duration timeout_, progressTimeout_;
  const std::shared_ptr<WakeFlag> wake_ = std::make_shared<WakeFlag>();  // Grants may outlive this object.
  const Alarm alarm_{CLOCK_BOOTTIME};
  // abort() and resume() are called only with mutex_ held.
  Connections connections_;
  // The mutex guards the members below.
  mutable std::mutex mutex_;
  std::condition_variable started_;
  WorkerState state_;
  WorkerRequests requests_;
  std::map<std::string, Work> work_;
  MonotonicTime progressDue_ = MonotonicTime::max();
  Updates updates_;
  Start start_ = Start::Asking;
  // The thread is in a long poll or a pause, and may be interrupted.
  bool waits_ = false;
  bool leaving_ = false, closing_ = false;
  // This counts consecutive failures.
  std::size_t failures_ = 0;
  MonotonicTime failsSince_{};
  ClientError lastFailure_;
  std::string reportedCause_, lastNode_;
  std::thread thread_;
};

}  // namespace clusterkit
