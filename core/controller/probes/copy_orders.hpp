// Finds the nodes whose hooks are still copying a partition, and those that are known to have its data.
#pragma once

#include <deque>
#include <map>
#include <span>

#include "cluster/model/state.hpp"

namespace clusterkit {

// An order is a partition_change that tells a node to copy from another node. With handoff = immediate nobody
// reports a finished copy, so an order counts as open until the node's sinks have passed its event.
//
// CopyOrders reads the orders from the events in the state, so a new leader finds the same ones as its
// predecessor. It is pure, and not thread-safe.
class CopyOrders {
 public:
  // HookStatus is what the reports of a node say about its orders.
  struct HookStatus {
    EventSeq firstOpen;  // Moves wait for the orders from this one on, or for none if it is 0.
    // Some sink has not handled the orders from this one on, even if moves have stopped waiting for it.
    EventSeq firstUnhandled = {};
    bool copiesAll = false;    // Moves wait for a program that is copying all partitions of the node.
    bool mayLackData = false;  // Any partition may be incomplete on the node.
    friend bool operator==(const HookStatus&, const HookStatus&) = default;
  };

  // Reads a bounded number of new events, and returns false if more are left. It forgets the orders that are
  // not open once the state has dropped their events.
  bool follow(const ClusterState& state);
  // Returns the event of the node's first order after `seq`, or 0 if there is none.
  EventSeq firstAfter(MemberId node, EventSeq seq) const;
  // Returns whether that is a change.
  bool setStatus(MemberId node, const HookStatus& status);

  // Returns true if an owner may still be copying one of these partitions.
  bool isCopyingAny(const ClusterState& state, std::span<const PartitionId> partitions) const;
  // Returns the first owner that is known to have the partition's data, or 0 if there is none. It returns a
  // leaving node only if no other owner qualifies.
  MemberId knownSource(const ClusterState& state, PartitionId partition) const;
  // Returns an owner that the move would name as a source although it has an open order for that partition,
  // or 0 if the move may begin. A move that restores a missing copy does not wait if all its sources are
  // known to have the data. The moves of a leaving node never wait.
  MemberId copyingSource(const ClusterState& state, const OwnerChange& move) const;

 private:
  struct Order {
    EventSeq seq;
    PartitionId partition;
  };
  struct Node {
    std::deque<Order> orders;  // They are in ascending order.
    std::map<PartitionId, EventSeq> newest;
    // This omits the orders to a new primary that was an owner before, and so has the data already.
    std::map<PartitionId, EventSeq> newestFill;
    HookStatus status;

    bool isOpen(EventSeq order) const { return status.firstOpen && order >= status.firstOpen; }
  };

  void forgetOld(const ClusterState& state);
  void read(const ClusterState& state, EventSeq seq);
  bool isCopying(MemberId node, PartitionId partition) const;
  bool hasData(const ClusterState& state, MemberId owner, PartitionId partition) const;
  bool allSourcesHaveData(const ClusterState& state, PartitionId partition) const;

  std::map<MemberId, Node> nodes_;
  EventSeq next_;         // This is the first event that has not been read.
  bool knowsAll_ = true;  // The last follow() has read all events.
};

}  // namespace clusterkit
