// Simulates a bad time server: for some seconds, all clocks are between an hour and a year ahead or behind.
// Tokens are created before, during and after that. It runs in a third of the seeds that have the leader
// duties and no jump of a single clock.
#pragma once

#include <map>
#include <set>
#include <string>

#include "simulation/cluster.hpp"

namespace clusterkit::sim {

class ClockExcursion {
 public:
  explicit ClockExcursion(Cluster& cluster);
  ClockExcursion(const ClockExcursion&) = delete;
  ClockExcursion& operator=(const ClockExcursion&) = delete;

  void begin();
  // Sets the clocks right, if they are not yet.
  void stop();
  // Runs the healed cluster until its timestamps are right again, and then checks the tokens.
  void awaitRecovery();

 private:
  void setShift(Duration shift);
  void turn();
  void createToken(SimNode& node, const std::string& name, Duration lifetime);
  void watchExpiredTokens(const ClusterState& state);
  void judgeTokens(const ClusterState& state);
  WallTime trueTime() const { return trueZero_ + cluster_.scheduler().now().time_since_epoch(); }

  Cluster& cluster_;
  Dice dice_;
  // The clocks are wrong by this much during the excursion. 0 means that this seed has none.
  Duration error_{};
  Duration shift_{};  // The clocks are wrong by this much now.
  WallTime trueZero_{}, begunAt_{};
  std::map<std::string, Duration> lifetimes_;  // by token
  std::set<std::string> expired_;              // tokens of the excursion that a state has shown as expired
  LogIndex watched_;
  bool stopped_ = false, recovered_ = false;
};

}  // namespace clusterkit::sim
