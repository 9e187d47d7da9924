// The session behind a Lock, an Election or an EphemeralSession.
#pragma once

#include <clusterkit/lock.hpp>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "clients/cpp/client/connections.hpp"

namespace clusterkit {

// This is the timeout for ending something that would expire anyway.
inline constexpr Duration kCleanupTimeout = std::chrono::seconds(1);

// KeptSession creates a session in the cluster, and renews it on a thread of its own. It also checks that the
// session still holds its lock. Any thread may use it.
class KeptSession {
 public:
  enum class Purpose : std::uint8_t { OneLock, Election, EphemeralKeys };

  // Creates the session within `timeout`, or throws ClientError. If the session is lost while it holds a
  // lock or is for ephemeral keys, `options.onLost` is called on a second thread, so that a request which
  // hangs does not delay it. A caller that may have to abort the creation passes `connections`, which the
  // session takes over and aborts when it ends.
  KeptSession(const std::vector<std::string>& addresses, const LockOptions& options, Access access,
              Duration timeout, Purpose purpose = Purpose::OneLock,
              std::shared_ptr<Connections> connections = nullptr);
  // Deletes the session in the cluster, if a node responds within kCleanupTimeout.
  ~KeptSession();
  KeptSession(const KeptSession&) = delete;
  KeptSession& operator=(const KeptSession&) = delete;

  const std::string& id() const { return id_; }
  // Leaves the deletion of the session to the caller. Only the thread that destroys the object may call it.
  void skipDeletion() { deletes_ = false; }
  // Records that the session has acquired the lock with this index. Returns false if the session is already
  // lost.
  bool hold(LogIndex lock);
  // Returns true once hold() has been called.
  bool holds() const;
  // Returns true if the session has expired, could not be renewed in time, or has lost its lock.
  bool lost() const;
  // Returns the time on the steady clock at which the TTL ends unless the session is renewed.
  MonotonicTime expiresAt() const;
  // Returns why a lost session was not renewed, if that is known.
  std::optional<ClientError> lastError() const;

 private:
  bool neverExpires() const { return options_.ttl == Duration(); }
  void create(MonotonicTime until);
  void stopThreads();
  void keep();
  void reportLoss();
  // These three need the mutex.
  Duration timeLeft() const;
  bool isLost() const;
  bool isReliedOn() const;
  bool renew(LogIndex lock, MonotonicTime until);

  const std::vector<std::string> addresses_;
  const LockOptions options_;
  const Purpose purpose_;
  const Access access_;
  // The creation uses these connections too, so that the first renewal knows which address works. The
  // destructor aborts them.
  const std::shared_ptr<Connections> renewals_;
  std::string id_;
  bool deletes_ = true;
  // The mutex guards the members below.
  mutable std::mutex mutex_;
  std::condition_variable wakeRenewer_, wakeReporter_;
  // The last successful renewal was begun at this time, on CLOCK_BOOTTIME.
  MonotonicTime renewedAt_{};
  LogIndex lock_;
  bool lost_ = false, renewing_ = false, ending_ = false;
  std::optional<ClientError> renewalError_;
  std::thread renewer_, reporter_;
};

}  // namespace clusterkit
