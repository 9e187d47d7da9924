// The leader deletes values whose ttl is over. Everything [loop].
#pragma once

#include "cluster/replication/coordinator.hpp"
#include "controller/expiry/value_deadlines.hpp"

namespace clusterkit {

class LeaderExpiry {
 public:
  LeaderExpiry(EventLoop& loop, Coordinator& coordinator) : loop_(loop), coordinator_(coordinator) {}
  ~LeaderExpiry() { leaveOffice(); }
  LeaderExpiry(const LeaderExpiry&) = delete;
  LeaderExpiry& operator=(const LeaderExpiry&) = delete;

  void onState(const ClusterState& state, ClusterObserver::Events events);  // on every node
  void takeOffice();  // everything of earlier terms is applied
  void leaveOffice();

 private:
  void scanLater();
  void wake();
  void expire();

  EventLoop& loop_;
  Coordinator& coordinator_;
  ValueDeadlines deadlines_;
  bool leads_ = false;
  bool scanPosted_ = false;
  bool proposing_ = false;  // of whichever office: every proposal is answered
  TimerId waking_;
  MonotonicTime wakesAt_{}, pausesUntil_{};
  Lifetime lifetime_;
};

}  // namespace clusterkit
