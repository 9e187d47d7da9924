// One run of a worker, kept in its group by a thread of its own. It tells its user what to start and what to stop. Times are
// those of CLOCK_BOOTTIME. Any thread, but one at a time calls next().
#pragma once

#include <clusterkit/worker.hpp>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <map>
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

class KeptWorker {
 public:
  struct Step {
    bool starts = false;  // otherwise stopped() must follow when the work has ended
    Grant grant;
  };
  struct News {
    std::vector<Step> steps;
    std::vector<ClientError> problems;  // each cause once, until a request succeeds
    bool left = false;                  // nothing follows
  };

  // Begins to ask. The callbacks of `options` are not used. `timeout`: of the last request of a leave. Throws ClientError.
  KeptWorker(const std::vector<std::string>& addresses, std::string group, const WorkerOptions& options,
             Access access, Duration timeout);
  ~KeptWorker();  // without a leave before it, the lease runs out
  KeptWorker(const KeptWorker&) = delete;
  KeptWorker& operator=(const KeptWorker&) = delete;

  // False: the cluster has not responded within `wait`. Throws ClientError when its first response was a refusal that
  // waiting cannot mend; nothing is asked after it.
  bool awaitStart(Duration wait);
  ClientError lastFailure() const;
  std::string lastNode() const;  // the address that renewed the lease last; empty before the join

  // Waits for news or a renewal, until `until`, or until the descriptor `other` can be read. Work ends in time only while
  // somebody calls it.
  News next(MonotonicTime until = MonotonicTime::max(), int other = -1);
  void stopped(const std::string& partition);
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

  // [the thread]
  void keep();
  bool renew();
  void sayGoodbye();

  // With mutex_ held. A Duration is the pause before the next request.
  Duration hear(const WorkerState::Request& request, const http::ClientAnswer& answer);
  bool accept(const WorkerState::Request& request, const WorkerState::Response& response);
  Duration fail(Refusal refusal, const ClientError& error);
  void advance();
  void tell(const std::string& cause, const ClientError& problem);
  bool hasLease() const { return state_.stopsAt() != MonotonicTime::max(); }
  bool isDone() const { return closing_ || start_ == Start::Refused || (leaving_ && state_.isIdle()); }

  const std::string group_, id_;
  const Duration timeout_;
  WakeFlag wake_;
  const Alarm alarm_{CLOCK_BOOTTIME};
  Connections connections_;   // abort() and resume() with mutex_ held
  mutable std::mutex mutex_;  // guards what follows
  std::condition_variable started_;
  WorkerState state_;
  WorkerRequests requests_;
  std::map<std::string, Work> work_;
  News news_;
  Start start_ = Start::Asking;
  bool waits_ = false;  // the thread does, at a node or in a pause, and may be interrupted
  bool leaving_ = false, closing_ = false;
  std::size_t failures_ = 0;  // in a row
  MonotonicTime failsSince_{};
  ClientError lastFailure_;
  std::string toldCause_, lastNode_;
  std::thread thread_;
};

}  // namespace clusterkit
