// A lock that all programs of a cluster share: at most one of them holds it at a time.
//
//   clusterkit::Lock lock({"10.0.0.1:8080", "10.0.0.2:8080"}, "jobs/backup");
//   if (lock.acquire(std::chrono::minutes(1))) backUp(lock.index());
//
// A program that stands still for long may write after it has lost the lock. So show index() to whatever the lock
// protects, and have it refuse a lower number than it has seen.
#pragma once

#include <chrono>
#include <clusterkit/client.hpp>
#include <clusterkit/types.hpp>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace clusterkit {

struct LockOptions {
  // 1s to 48h. A holder that is silent for so long loses the lock, and others can have it after as long again.
  Duration ttl = std::chrono::seconds(15);
  std::string name = {};  // of the holder, for people
  // The lock cannot be kept: stop what needs it before heldUntil(). Called once for each acquisition, on another thread;
  // it must not call the lock's functions but those that are tagged [any].
  std::function<void()> onLost = {};
  // The cluster does not respond, and acquire() goes on waiting. Called once for each acquire(), on its thread.
  std::function<void(const ClientError&)> onOutage = {};
};

// One thread at a time, but for what is tagged [any]. After a fork() the parent keeps what it holds. The child's object holds
// nothing, releases nothing, and may acquire the lock as any other program.
class Lock {
 public:
  // Asks nobody yet. Throws ClientError for what is no address.
  Lock(std::vector<std::string> addresses, std::string key, LockOptions options = {},
       ClientOptions client = {});
  ~Lock();  // releases it, if a node answers soon
  Lock(const Lock&) = delete;
  Lock& operator=(const Lock&) = delete;

  // Waits until nobody else holds the lock, also while the cluster does not respond. False: somebody held it all the time.
  // Throws ClientError for a refusal, and when the cluster has not responded a few seconds after `wait`. Without a wait it
  // tries once, for as long as ClientOptions::timeout says.
  bool acquire(Duration wait);
  // Another program can have it at once. False: it was not held any more. Throws ClientError; then others can have it
  // after twice the ttl.
  bool release();

  bool held() const;         // [any] false as soon as it cannot be kept any more
  LogIndex index() const;    // [any] the fencing number: rises with each acquisition
  WriteFence fence() const;  // [any] for Client::setDataFenced
  // [any] Nobody else has the lock before, unless its key is deleted. Later after each renewal.
  MonotonicTime heldUntil() const;

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace clusterkit
