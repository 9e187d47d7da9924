// Leader election: at most one candidate leads at a time, and any client can ask which one.
//
//   clusterkit::Election election({"10.0.0.1:8080", "10.0.0.2:8080"}, "leaders/scheduler");
//   if (election.campaign("10.0.0.7:9000", std::chrono::hours(1)))
//     while (election.leads()) schedule(election.fence());
//
// An election is a lock (lock.hpp) on a key that holds the leader's value. The key is deleted when the leader
// resigns or expires. Candidates wait in order, as for a lock. Do not use the key for anything else. A leader
// that is paused for a long time may write after its term has ended, so fence its writes.
#pragma once

#include <clusterkit/lock.hpp>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace clusterkit {

struct Leader {
  std::string value;  // This is what the leader passed to campaign().
  LogIndex index;     // This fencing token increases with each term.

  friend bool operator==(const Leader&, const Leader&) = default;
};

struct ElectionState {
  std::optional<Leader> leader;  // This is empty while nobody leads.
};

// LeaderObserver follows an election through node failures, outages and restores. Election::observe() creates
// it, and it may outlive the Election. Only one thread may call next() at a time. Another thread may call
// stop() or destroy the observer, which ends that call. In the child of a fork(), the observer continues from
// the parent's position.
class LeaderObserver {
 public:
  ~LeaderObserver();
  LeaderObserver(LeaderObserver&& other) noexcept;
  LeaderObserver& operator=(LeaderObserver&& other) noexcept;

  // Returns the current state at the first call, and afterwards the next state that differs from the last
  // one. It may skip a brief state, but never returns a former leader after a later one. Returns nullopt if
  // there is no news within `wait`; while the cluster does not respond, that may take a few seconds longer.
  // Throws ClientError if a request is refused, for example for lack of a permission.
  std::optional<ElectionState> next(Duration wait);
  // Makes the current and all later calls of next() return nullopt immediately.
  void stop();

 private:
  friend class Election;
  struct Parts;
  explicit LeaderObserver(std::unique_ptr<Parts> parts);
  std::unique_ptr<Parts> parts_;
};

// Only one thread may use an Election at a time, except that any thread may call the functions tagged [any].
// After a fork(), the parent keeps its term. The child's object does not lead, and may campaign like any
// other candidate.
class Election {
 public:
  // Sends no request. Throws ClientError if an address is invalid or the key is empty. `options.onLost` is
  // called when a term cannot be kept; stop the leader's work before leadsUntil().
  Election(std::vector<std::string> addresses, std::string key, LockOptions options = {},
           ClientOptions client = {});
  // Ends a campaign() that waits on another thread, and resigns. A resignation that is still being retried
  // gets one last attempt of a second, and then ends with the object.
  ~Election();
  Election(const Election&) = delete;
  Election& operator=(const Election&) = delete;

  // Waits up to `wait` to become the leader with `value`, and returns and fails like Lock::acquire(). If the
  // previous term was lost, it resigns that term first, so stop its work before you campaign again. While
  // this object leads, it returns true for the same value. It throws ClientError with the code "invalid" for
  // another value, and for an empty one.
  bool campaign(const std::string& value, Duration wait);
  // Ends the term, so that another candidate can lead immediately. It does nothing if there is no term, and
  // does not fail for a lost one. Otherwise it throws ClientError on failure. If the cluster has not
  // responded, the object keeps trying in the background for as long as it exists.
  void resign();
  // Makes the current and all later calls of campaign() return false. It does not end a term. [any]
  void stop();

  bool leads() const;        // Returns false as soon as the term can no longer be kept. [any]
  LogIndex index() const;    // Returns the fencing token of this object's latest term. [any]
  WriteFence fence() const;  // Returns that term's fence, to pass to Client::setDataFenced. [any]
  // Returns the time before which no other candidate can lead, unless the key is deleted. Each renewal
  // extends it. [any]
  MonotonicTime leadsUntil() const;
  // Returns why the renewal of a lost term has failed, if that is known. Call it before resign(). [any]
  std::optional<ClientError> lastError() const;

  // Returns the current leader, or nullopt if nobody leads. The read is linearizable, and throws ClientError
  // on failure. [any]
  std::optional<Leader> leader() const;
  // Returns an observer of this election. Sends no request. [any]
  LeaderObserver observe() const;

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace clusterkit
