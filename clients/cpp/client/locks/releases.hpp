// Gives up locks and their sessions, and keeps trying while the cluster does not respond.
#pragma once

#include <condition_variable>
#include <deque>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "clients/cpp/client/connections.hpp"

namespace clusterkit {

// A Claim is what the cluster may still have of one session that is no longer renewed. Its requests name the
// session, or the fencing token that it holds now, so they cannot affect a later acquisition.
struct Claim {
  enum class Step : std::uint8_t {
    ReleaseLock,  // This also ends a wait for the lock.
    EndCampaign,  // This finds out whether a wait without a response has won, and prevents a later victory.
    DeleteKey,    // This ends the term of a leader.
    DeleteSession,
  };

  std::string key, session;
  // The lock is freed first, because deleting a session that holds it starts the lock delay.
  Step next = Step::DeleteSession;
  std::string value = {};  // An acquisition writes this to the key.
  LogIndex index = {};     // If this is set, it is the session's fencing token, and need not be read.
};

// Returns a request that acquires the claim's lock. With `wait`, the request takes its turn in the lock's
// queue, and waits at most that long.
NodeRequest acquisitionOf(const Claim& claim, const std::string& idempotencyKey,
                          std::optional<Duration> wait);

// Takes the step ReleaseLock or DeleteKey, and advances the claim. Returns false if the session did not
// hold the lock. Throws ClientError. Unless that is an OutageError, the cluster has refused, and the claim is
// advanced as well.
bool freeLock(Connections& connections, Claim& claim, MonotonicTime until, Duration silence);
// Takes the claim's remaining steps. Returns false if the cluster has not responded to all by `until`.
bool settle(Connections& connections, Claim& claim, MonotonicTime until);

// Releases settles claims on a thread, which starts with the first claim. One thread may use the object.
class Releases {
 public:
  Releases(std::vector<std::string> addresses, Access access);
  // Gives the remaining claims one last attempt of kCleanupTimeout in total. Their sessions expire otherwise.
  ~Releases();
  Releases(const Releases&) = delete;
  Releases& operator=(const Releases&) = delete;

  // Queues the claim. If no thread can be started, the claim waits for the next call or the destructor.
  void add(Claim claim);

 private:
  void work();

  const std::vector<std::string> addresses_;
  const Access access_;
  std::optional<Connections> connections_;
  // The mutex guards the members below. Only the thread uses the first claim.
  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<Claim> claims_;
  bool ending_ = false;
  std::thread thread_;
};

}  // namespace clusterkit
