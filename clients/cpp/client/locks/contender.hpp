// Acquires, keeps and releases the lock on one key, for a Lock or an Election.
#pragma once

#include <atomic>
#include <clusterkit/lock.hpp>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "clients/cpp/client/kept_session.hpp"
#include "clients/cpp/client/locks/releases.hpp"

namespace clusterkit {

// A Contender's functions behave as those of Lock, and follow its rules for threads and forks. Each
// acquisition has a session of its own. A session that cannot be ended at once is left to Releases.
class Contender {
 public:
  // With Purpose::Election, the key is deleted whenever the lock is freed. Throws ClientError if an address
  // or the key is invalid.
  Contender(std::vector<std::string> addresses, std::string key, LockOptions options, Access access,
            Duration timeout, KeptSession::Purpose purpose);

  // The acquisition writes `value` to the key. An empty value keeps the key's content.
  bool acquire(const std::string& value, Duration wait);
  bool release();
  // Acts as release(), but ignores a failure. The owner calls it before it destroys the object.
  void releaseQuietly();
  // Makes the current and all later calls of acquire() return false. It does not disturb a release. Any
  // thread may call it.
  void stop();
  bool stopped() const { return stopped_; }

  bool held() const;
  LogIndex index() const { return index_; }
  WriteFence fence() const { return {{}, key_, index().value}; }
  MonotonicTime heldUntil() const;
  std::optional<ClientError> lastError() const;

 private:
  enum class Attempt : std::uint8_t { Acquired, Refused, SessionEnded };
  enum class Settle : std::uint8_t { TryNow, InBackground };

  // The child of a fork does not inherit this part.
  struct Own {
    Own(const std::vector<std::string>& addresses, const Access& access) : releases(addresses, access) {}

    Releases releases;
    // This is what has to be done if the session is given up without a call of release().
    Claim claim;
    // The mutex guards the members below, which only the caller's thread replaces.
    std::mutex mutex;
    std::unique_ptr<KeptSession> session;
    std::weak_ptr<Connections> creation;  // These connections are creating a session.
    bool acquiring = false;
  };

  Duration limit(Duration wait = {}) const;
  Claim::Step freeingStep() const;
  void beginSession();
  std::unique_ptr<KeptSession> takeSession();
  void abandonSession(Settle how);
  void finish(Claim claim, Settle how);
  void setAcquiring(bool acquiring);
  http::ClientAnswer requestLock(std::optional<MonotonicTime> waitUntil);
  Attempt attempt(const std::string& value, std::optional<MonotonicTime> waitUntil);
  bool contend(const std::string& value, std::optional<MonotonicTime> until);
  bool contendThroughOutages(const std::string& value, Duration wait);

  const std::vector<std::string> addresses_;
  const std::string key_;
  const LockOptions options_;
  const Access access_;
  const Duration timeout_;
  const KeptSession::Purpose purpose_;
  Connections connections_;  // stop() aborts these connections during acquire().
  MonotonicTime last_;       // No request of acquire() runs much beyond this time.
  std::atomic<LogIndex> index_ = LogIndex();
  std::atomic<bool> stopped_ = false;
  PerProcess<Own> own_;
};

}  // namespace clusterkit
