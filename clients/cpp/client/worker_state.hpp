// The rules of a worker in a group.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "clusterkit/types.hpp"

namespace clusterkit {

// WorkerState decides what a worker may work on, and what it must report to the cluster. It implements the
// worker's rules (core/groups/README.md). It does no I/O, and is not thread-safe. The caller passes
// times from a clock that advances during a suspend.
class WorkerState {
 public:
  struct Grant {
    std::string partition;
    std::uint64_t epoch = 0;
    bool release = false;
  };
  struct Failure {
    std::string partition;
    std::uint64_t epoch = 0;
    std::string reason;
    bool reported = false;  // A request has reported it.
  };
  struct Request {
    std::uint64_t number = 0;
    MonotonicTime sent;
    std::uint64_t version = 0;
    std::vector<Grant> released;
    bool leaving = false;
    // The cluster may delay the response this long.
    Duration wait{};
    // This is the group's partition count in the last response, or 0 if none is known.
    std::uint32_t partitionCount = 0;
    // The request includes that count, and so promises that no work uses another one.
    bool confirms = false;
    std::vector<Failure> failed = {};
  };
  struct Response {
    std::uint64_t version = 0;
    Duration lease{};
    std::vector<Grant> grants;
    // This is 0 in a group of tasks.
    std::uint32_t partitionCount = 0;
  };
  struct Step {
    enum class Kind : std::uint8_t { Start, Stop };
    Kind kind = Kind::Start;
    std::string partition;
    std::uint64_t epoch = 0;
  };

  // Work is told to stop `stopTime` before the lease expires. `followsCount` means that the work takes the
  // partition count from its grants.
  explicit WorkerState(Duration stopTime, bool followsCount = false)
      : stopTime_(stopTime), followsCount_(followsCount) {}

  // Builds the next request. Requests may overlap, because a release must not wait behind a long poll.
  Request request(MonotonicTime now);
  // Returns true if a request would report a release, a failure, a leave or a count that the last one did
  // not.
  bool hasNews() const;
  // Applies a response. Returns false if it is ignored, because it is too late or older than one already
  // applied.
  bool heard(const Request& request, const Response& response, MonotonicTime now);
  // Drops the lease, because the cluster has refused to renew it in response to `request`.
  void ended(const Request& request);
  // Leaves the partition count out of requests until the next response, because the cluster has refused it.
  void omitCount() { countRefused_ = true; }

  // Returns the work to start and to stop now. After each Stop, the caller calls stopped() once that work has
  // ended.
  std::vector<Step> advance(MonotonicTime now);
  void stopped(const std::string& partition) { work_.erase(partition); }
  // Makes advance() stop the work on a grant, and reports the failure until the cluster orders the release.
  void fail(const std::string& partition, std::uint64_t epoch, const std::string& reason);
  // Makes advance() stop all work, and start no more.
  void leave() { leaving_ = true; }

  bool followsCount() const { return followsCount_; }
  // Work that starts now uses this count.
  std::uint32_t partitionCount() const { return count_; }
  bool isIdle() const { return work_.empty(); }
  // Returns the time at which advance() stops all work unless a response arrives. It is MonotonicTime::max()
  // without a lease.
  MonotonicTime stopsAt() const { return hasLease_ ? leaseEnd_ - stopTime_ : MonotonicTime::max(); }
  // Returns the time beyond which no work may run.
  MonotonicTime leaseEnd() const { return leaseEnd_; }

 private:
  struct Work {
    std::uint64_t epoch = 0;
    std::uint32_t count = 0;  // The work uses this partition count.
    bool stopping = false;
    MonotonicTime stoppingSince = {};
    // The cluster has already taken the partition from this work.
    bool forfeited = false;
  };

  bool isReleased(const Grant& grant) const;
  bool usesOtherCount() const;
  std::uint32_t countToConfirm() const;
  bool reports(const Failure& failure) const;
  bool mayWorkOn(const Grant& grant) const;
  void forgetSettledFailures();
  void failBlockedGrants(MonotonicTime now);
  void lapse();

  const Duration stopTime_;
  const bool followsCount_;
  // These are the group's partition count, and the one that the last request confirmed. 0 means none.
  std::uint32_t count_ = 0, reportedCount_ = 0;
  bool countRefused_ = false;
  // These are the grants of the last applied response.
  std::map<std::string, Grant> grants_;
  std::map<std::string, Work> work_;
  std::map<std::string, Failure> failures_;
  std::uint64_t version_ = 0;
  // Responses to the requests up to number lastIgnored_ are ignored.
  std::uint64_t lastRequest_ = 0, lastIgnored_ = 0;
  // The last request reported these releases, as epochs by partition.
  std::map<std::string, std::uint64_t> reportedReleases_;
  MonotonicTime leaseEnd_{};
  Duration lease_{};
  bool hasLease_ = false, leaving_ = false, reportedLeaving_ = false;
};

}  // namespace clusterkit
