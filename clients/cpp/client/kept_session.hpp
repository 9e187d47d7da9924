// A session at the cluster, renewed on a thread of its own, with the lock that it may hold. Any thread.
#pragma once

#include <clusterkit/lock.hpp>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "clients/cpp/client/connections.hpp"

namespace clusterkit {

inline constexpr Duration kGoodbye = std::chrono::seconds(1);  // for what would end by itself

class KeptSession {
 public:
  // Creates it. Throws ClientError. `options.onLost` is called while a lock is held.
  KeptSession(const std::vector<std::string>& addresses, const LockOptions& options, Access access,
              Duration timeout);
  ~KeptSession();  // ends it at the cluster, if a node answers soon
  KeptSession(const KeptSession&) = delete;
  KeptSession& operator=(const KeptSession&) = delete;

  const std::string& id() const { return id_; }
  bool hold(LogIndex lock);  // from now on; false: the session was lost before
  bool holds() const;
  bool lost() const;                 // it has ended, or cannot be renewed in time, or has lost its lock
  MonotonicTime livesUntil() const;  // by the steady clock

 private:
  void create(MonotonicTime until);
  void keep();
  bool renew(LogIndex lock, MonotonicTime until);

  const std::vector<std::string> addresses_;
  const LockOptions options_;
  const Access access_;
  Connections renewals_;  // until the session is to end
  std::string id_;
  mutable std::mutex mutex_;  // guards what follows
  std::condition_variable changed_;
  MonotonicTime renewedAt_{};  // when the last request that renewed it was begun, by CLOCK_BOOTTIME
  LogIndex lock_;
  bool lost_ = false, ending_ = false;
  std::thread thread_;
};

}  // namespace clusterkit
