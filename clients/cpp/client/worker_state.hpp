// What a worker of a group may work on, and what it has to tell the cluster. It keeps the worker's four rules
// (groups/README.md). Pure; one thread. Its clock must go on during a suspend.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "clusterkit/types.hpp"

namespace clusterkit {

class WorkerState {
 public:
  struct Grant {
    std::string partition;
    std::uint64_t epoch = 0;
    bool release = false;
  };
  struct Request {
    std::uint64_t number = 0;
    MonotonicTime sent;
    std::uint64_t version = 0;
    std::vector<Grant> released;
    bool leaving = false;
    Duration wait{};  // how long the cluster may hold the response back
  };
  struct Response {
    std::uint64_t version = 0;
    Duration lease{};
    std::vector<Grant> grants;
  };
  struct Step {
    enum class Kind : std::uint8_t { Start, Stop };
    Kind kind = Kind::Start;
    std::string partition;
    std::uint64_t epoch = 0;
  };

  // Work is told to stop so long before the lease ends.
  explicit WorkerState(Duration stopTime) : stopTime_(stopTime) {}

  // Requests may overlap: a release must not wait behind a request that waits.
  Request request(MonotonicTime now);
  // Whether a request would tell something that the last one did not.
  bool hasNews() const;
  // False: it is ignored.
  bool heard(const Request& request, const Response& response, MonotonicTime now);
  // The cluster has said that it renews the lease no more.
  void ended(const Request& request);

  // What to begin now, and what to end. stopped() follows each Stop when that work has ended.
  std::vector<Step> advance(MonotonicTime now);
  void stopped(const std::string& partition) { work_.erase(partition); }
  // Everything is stopped, and nothing is begun any more.
  void leave() { leaving_ = true; }

  bool isIdle() const { return work_.empty(); }
  // When advance() stops all work unless a response comes. The end of time without a lease.
  MonotonicTime stopsAt() const { return hasLease_ ? leaseEnd_ - stopTime_ : MonotonicTime::max(); }
  // No work may run beyond it.
  MonotonicTime leaseEnd() const { return leaseEnd_; }

 private:
  struct Work {
    std::uint64_t epoch = 0;
    bool stopping = false;
  };

  bool isReleased(const Grant& grant) const;
  void lapse();

  const Duration stopTime_;
  std::map<std::string, Grant> grants_;  // as last heard
  std::map<std::string, Work> work_;
  std::uint64_t version_ = 0;
  std::uint64_t lastRequest_ = 0, lastIgnored_ = 0;
  std::map<std::string, std::uint64_t> told_;  // the releases of the last request
  MonotonicTime leaseEnd_{};
  Duration lease_{};
  bool hasLease_ = false, leaving_ = false, toldLeaving_ = false;
};

}  // namespace clusterkit
