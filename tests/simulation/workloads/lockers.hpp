// Simulates clients that share a lock, in runs with the real leader duties. Each has a session, renews it,
// acquires and releases the lock, or goes silent. They use any node, and two must never hold the lock at
// once. With Plan::waitsForLocks they also wait in its queue, and a refused waiter must never get the lock.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "simulation/cluster.hpp"

namespace clusterkit::sim {

class Lockers {
 public:
  explicit Lockers(Cluster& cluster);
  Lockers(const Lockers&) = delete;
  Lockers& operator=(const Lockers&) = delete;

  // Does nothing without Plan::duties, and in half of the seeds that have them but do not wait.
  void begin();
  void stop() { stopped_ = true; }

  std::size_t acquired() const { return acquired_; }

 private:
  struct Program {
    std::uint64_t request = 0;     // This numbers the last request. Responses to earlier ones are ignored.
    MonotonicTime patienceEnds{};  // The request is given up at this time.
    std::string session = {};      // It is empty while the client has no session.
    MonotonicTime renewedAt{};     // The last successful renewal began at this time.
    LogIndex lock = {};            // This is the fencing number, or 0 while the lock is not held.
    std::uint64_t waiter = 0;      // This request is in the leader's queue. It is 0 if none is.
  };

  void turn(Program& program);
  void create(Program& program, SimNode& node);
  void renew(Program& program, SimNode& node);
  void acquire(Program& program, SimNode& node);
  void wait(Program& program, SimNode& node);
  void checkRefused(const SimNode& node);
  void release(Program& program, SimNode& node);
  void took(Program& program, LogIndex lock);
  bool holds(const Program& program) const;
  std::uint64_t newRequest(Program& program, Duration patience);
  bool waitsFor(Program& program, std::uint64_t request, SimNode& node);

  Cluster& cluster_;
  Dice dice_;
  std::vector<Program> programs_;
  LogIndex highest_;  // This is the highest fencing number that a holder has shown to the protected resource.
  std::uint64_t lastWaiter_ = 0;
  std::set<std::string> refused_;  // These are the values of the waiters that got a final refusal.
  std::size_t acquired_ = 0;
  bool stopped_ = false;
};

}  // namespace clusterkit::sim
