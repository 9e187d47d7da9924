// Keeps a simulated program's map and primary lease, like followed_map.go and primary_lease.go in clients/go.
#pragma once

#include "simulation/moves/process.hpp"

namespace clusterkit::sim {

// NodeRotation chooses the node for the next poll. It prefers the program's own node.
class NodeRotation {
 public:
  explicit NodeRotation(Process& process) : process_(process), node_(process.machine.member) {}

  MemberId node() const { return node_; }
  void failed();
  void succeeded();

 private:
  Process& process_;
  MemberId node_;
};

// FollowedMap polls for maps on the loop of its process, which must outlive it.
class FollowedMap {
 public:
  // `onChange` is called whenever the map or the lease has changed.
  FollowedMap(Process& process, std::function<void()> onChange)
      : process_(process), rotation_(process), onChange_(std::move(onChange)) {}

  void begin() { poll(); }
  // Returns null before the first response.
  const SharedState& known() const { return known_; }
  LogIndex version() const { return known_ ? known_->appliedIndex : LogIndex(); }
  bool holdsLease() const { return process_.loop.now() < end_; }
  // Calls `then` once there is a map that reflects `index`.
  void atLeast(LogIndex index, const std::function<void()>& then);

 private:
  void poll();
  // `done` learns whether the node has given a present map and a good lease.
  void request(Duration wait, Duration grace, std::function<void(bool)> done);
  bool take(MonotonicTime sentAt, const MapResponse& response);

  Process& process_;
  NodeRotation rotation_;
  const std::function<void()> onChange_;
  SharedState known_;
  // The first is the end of the own node's lease, and the second that of any node which is not suspect.
  MonotonicTime end_{}, mapEnd_{};
};

}  // namespace clusterkit::sim
