// Rewrites a key with a TTL repeatedly, at about the time it expires, in runs with the real leader duties. No
// node may lose the key before the TTL of the last acknowledged write has elapsed.
#pragma once

#include "simulation/cluster.hpp"

namespace clusterkit::sim {

class ExpiringValues {
 public:
  explicit ExpiringValues(Cluster& cluster);
  ExpiringValues(const ExpiringValues&) = delete;
  ExpiringValues& operator=(const ExpiringValues&) = delete;

  // Does nothing without Plan::duties, and in half of the seeds that have them.
  void begin();
  void stop() { stopped_ = true; }
  bool haveEnded();  // Returns whether the keys have expired at the leader.

 private:
  void write();
  void look();

  Cluster& cluster_;
  Dice dice_;
  const Duration ttl_;
  LogIndex written_;            // the newest acknowledged write
  MonotonicTime livesUntil_{};  // The TTL of that write ends then, counted from when it was sent.
  bool stopped_ = false;
};

}  // namespace clusterkit::sim
