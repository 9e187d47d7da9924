// QuorumHealth turns a node's quorum notices into calls of an embedding program's health hook, because a
// cluster without a quorum commits no event. It makes no call before the program's first event, which is the
// node's own join. Use it on the node loop.
#pragma once

#include <functional>
#include <optional>
#include <utility>

#include "events/sink_port.hpp"

namespace clusterkit {

struct ClusterState;

class QuorumHealth {
 public:
  using StateSource = std::function<const ClusterState&()>;

  explicit QuorumHealth(StateSource state) : state_(std::move(state)) {}

  // Takes each event and notice in the order of delivery. Returns the health event that must follow it, if
  // any. That event is not in the log, and its seq is 0.
  std::optional<OutgoingEvent> after(const OutgoingEvent& delivered, WallTime now);
  // Returns true for a health event from before the loss of the quorum that would take back "critical".
  bool isOutdated(const OutgoingEvent& event) const;

 private:
  StateSource state_;
  bool joined_ = false, lost_ = false, lossReported_ = false;
};

}  // namespace clusterkit
