// A distributed lock: at most one client of the cluster holds it at a time.
//
//   clusterkit::Lock lock({"10.0.0.1:8080", "10.0.0.2:8080"}, "jobs/backup");
//   if (lock.acquire(std::chrono::minutes(1))) backUp(lock.index());
//
// A process that is paused for a long time may write after it has lost the lock. Pass index() as a fencing
// token to the protected resource, which must reject a token lower than the highest it has seen.
#pragma once

#include <chrono>
#include <clusterkit/client.hpp>
#include <clusterkit/types.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace clusterkit {

struct LockOptions {
  // The lock expires after one TTL without renewal. Others can acquire it one TTL later. The range is 1s to
  // 48h. A Lock with a TTL of 0 never expires, even if its program dies, and heldUntil() does not apply.
  Duration ttl = std::chrono::seconds(15);
  std::string name = {};  // a human-readable name of the holder
  // Called when the lock cannot be kept. Stop the protected work before heldUntil(). The callback runs on
  // another thread, at most once per acquisition, and may call only the lock's functions that are tagged
  // [any].
  std::function<void()> onLost = {};
  // Called when the cluster does not respond and acquire() keeps waiting. The callback runs on the thread of
  // acquire(), at most once per call.
  std::function<void(const ClientError&)> onOutage = {};
};

// Only one thread may use a Lock at a time, except that any thread may call the functions tagged [any]. After
// a fork(), the parent keeps the lock. The child's object holds and releases nothing, and may acquire the
// lock like any other client.
class Lock {
 public:
  // Sends no request. Throws ClientError if an address is invalid.
  Lock(std::vector<std::string> addresses, std::string key, LockOptions options = {},
       ClientOptions client = {});
  // Releases the lock. A release that is still being retried gets one last attempt of a second, and then ends
  // with the object.
  ~Lock();
  Lock(const Lock&) = delete;
  Lock& operator=(const Lock&) = delete;

  // Acquires the lock, waiting up to `wait`, also while the cluster does not respond. Returns false if
  // another client held the lock for the whole time. Throws ClientError if the request is refused, or if the
  // cluster has still not responded a few seconds after `wait`. If `wait` is zero, makes one attempt, which
  // ClientOptions::timeout limits. Waiting clients get the lock in the order of their arrival, but a change
  // of the cluster's leader may reorder them, and an attempt with a `wait` of zero ignores that order.
  bool acquire(Duration wait);
  // Releases the lock, so that others can acquire it immediately. Returns false if it was no longer held.
  // Throws ClientError on failure. If the cluster has not responded, the object keeps trying in the
  // background for as long as it exists. A lock that was already lost then keeps its delay of one TTL. If
  // the release never arrives, others can acquire the lock after twice the TTL.
  bool release();
  // Makes the current and all later calls of acquire() return false. It does not release a held lock. [any]
  void stop();

  bool held() const;         // Returns false as soon as the lock can no longer be kept. [any]
  LogIndex index() const;    // Returns the fencing token, which increases with each acquisition. [any]
  WriteFence fence() const;  // Returns the fence to pass to Client::setDataFenced. [any]
  // Returns the time before which no other client can hold the lock, unless its key is deleted. Each renewal
  // extends it. [any]
  MonotonicTime heldUntil() const;
  // Returns why the renewal of a lost lock has failed, if that is known. Call it before release(). [any]
  std::optional<ClientError> lastError() const;

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace clusterkit
