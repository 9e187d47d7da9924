// Finds the nodes whose hooks are still copying a partition.
#pragma once

#include <deque>
#include <map>

#include "cluster/model/state.hpp"

namespace clusterkit {

// An order is a partition_change that tells a node to copy from another node. With handoff = immediate nobody
// reports a finished copy, so an order counts as open until the node's sinks have passed its event.
//
// CopyOrders reads the orders from the events in the state, so a new leader finds the same ones as its
// predecessor. It is pure, and not thread-safe.
class CopyOrders {
 public:
  // Reads a bounded number of new events, and returns false if more are left. It forgets the orders that are
  // not open once the state has dropped their events.
  bool follow(const ClusterState& state);
  // Returns the event of the node's first order after `seq`, or 0 if there is none.
  EventSeq firstAfter(MemberId node, EventSeq seq) const;
  // Makes the node's orders from `first` on the open ones; 0 closes all. Returns whether that is a change.
  bool setFirstOpen(MemberId node, EventSeq first);

  // Returns an owner that the move would name as a source although it has an open order for that partition,
  // or 0 if the move may begin.
  MemberId copyingSource(const ClusterState& state, const OwnerChange& move) const;

 private:
  struct Order {
    EventSeq seq;
    PartitionId partition;
  };
  struct Node {
    std::deque<Order> orders;  // They are in ascending order.
    std::map<PartitionId, EventSeq> newest;
    EventSeq firstOpen;

    bool isOpen(EventSeq order) const { return firstOpen && order >= firstOpen; }
  };

  void forgetOld(const ClusterState& state);
  void read(const ClusterState& state, EventSeq seq);
  bool isCopying(MemberId node, PartitionId partition) const;

  std::map<MemberId, Node> nodes_;
  EventSeq next_;  // This is the first event that has not been read.
};

}  // namespace clusterkit
