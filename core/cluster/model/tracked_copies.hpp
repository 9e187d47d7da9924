// The steps by which one partition reaches its assigned owners while the cluster tracks copies
// (data_hooks.hpp). core/moves/README.md states the rules that comments name.
//
// The partition map has the listed owners, which receive writes and may serve reads. A node that lacks the
// data becomes one in three steps. It copies while it is not listed. It is listed, and waits until every
// primary knows that. Then it merges once more, and is in sync.
//
// The steps use the CopiesRecord of `handoff = safe`, whose fields mean this here:
//   assigned     These nodes own the partition, listed or not. A running move has its own target.
//   whole        These listed owners are in sync. There is at least one, and the primary is among them.
//   copying      These nodes have an order for their first copy, or are in sync and have a further order.
//   filling      These listed owners wait for their second merge while the order is 0, or else make it.
//   changedAt    Some primary may not know of this entry yet. It is 0 once the change has settled.
//   earlier      These owners were in sync, and no primary is known to have worked since. The latest is last.
//   unconfirmed  The primary has yet to merge the data of these nodes, which may no longer be owners.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "cluster/model/state.hpp"

namespace clusterkit {

// TrackedCopies is a working copy of one partition. Tell it what has happened, call advance() once, and store
// the results. It is pure, and not thread-safe. `state` must outlive it, and have the nodes' new conditions.
class TrackedCopies {
 public:
  // Returns the one of `candidates`, of which there is at least one, that should replace a failed primary.
  using ChoosePrimary = std::function<MemberId(const Owners& candidates)>;
  struct Order {
    MemberId member;
    Owners sources;
    bool isReturn = false;  // The member has owned the partition before, and is catching up.
  };

  // `index` is that of the current command, and identifies the orders that it gives.
  TrackedCopies(const ClusterState& state, PartitionId partition, LogIndex index);

  // --- Events ---

  // Records that the member's OwnerCondition has changed.
  void conditionChanged(MemberId member);
  // Records that the member's application has started, and may have lost its data. An application that runs
  // there for the first time is not assumed to have had any.
  enum class Start : std::uint8_t { First, Again };
  void started(MemberId member, Start start);
  // These three record what has become of an order. They return false if the member has no such order.
  bool copied(MemberId member, LogIndex order);
  bool missed(MemberId member, LogIndex order);
  bool failed(MemberId member, LogIndex order, const std::string& error);
  // Records that the member cannot follow the log, so that it may not know that it is listed.
  void lags(MemberId member);
  // Records that the primary has worked since it learned of the entry `index`.
  void verified(LogIndex index);
  // Records that every primary knows of the entry `index`.
  void settled(LogIndex index);
  // Begins a move, or changes the target of a running one.
  void moveTo(Owners target) { target_ = std::move(target); }
  // Ends a running move, so that the partition returns to the owners that it had before.
  void cancelMove() { target_.clear(); }
  // Asks for another primary, and for `wanted` if it is in sync and works.
  void replacePrimary(MemberId wanted) { wantedPrimary_ = wanted; }
  // Lets the best owner that works continue if no in-sync owner does. Returns false if that changes nothing.
  bool giveUpWaiting();
  // Records that the member has returned after a restore, and may have writes that the primary lacks.
  void hasUnmergedData(MemberId member);
  // Records that the member has left the cluster for good.
  void removed(MemberId member);
  // Records that a node has a new data directory, which says nothing about its application's data.
  void renamed(MemberId old, MemberId member);

  // Takes every step that is possible now.
  void advance(const ChoosePrimary& choose);

  // --- Results ---

  const Owners& listed() const { return listed_; }  // The primary comes first.
  // Returns nullopt if all assigned owners are listed and in sync, and nothing is left to do.
  std::optional<CopiesRecord> record() const;
  const Owners& target() const { return target_; }  // It is empty unless a move is running.
  bool hasFinishedMove() const { return hasFinishedMove_; }
  bool hasFailedOver() const { return hasFailedOver_; }
  const std::vector<Order>& orders() const { return orders_; }  // advance() has given these.
  const Owners& released() const { return released_; }          // These may drop their data.
  bool isInSync(MemberId member) const;
  // Merging these fulfills the member's order. That holds in every state which has the order.
  Owners sourcesFor(MemberId member) const;

 private:
  OwnerCondition conditionOf(MemberId member) const;
  bool works(MemberId member) const { return ownerWorks(state_, member); }
  bool isServed() const;
  const Owners& goal() const { return target_.empty() ? record_.assigned : target_; }
  bool canTakeOver(MemberId member) const;
  bool isReadyToFinish() const;

  void shrink();
  void failOver(const ChoosePrimary& choose);
  void unlistUnfit();
  void dropUnwanted();
  void finish();
  void orderCopies();
  void orderCopy(MemberId member, std::vector<FillingOwner>& orders);

  void continueWith(MemberId successor);
  void merged(MemberId source);
  void leaveSync(MemberId member);
  void makePrimary(MemberId member);
  void withdrawOrder(MemberId member);
  void withdrawAllOrders();
  void release(MemberId member);
  void forget(MemberId member);

  const ClusterState& state_;
  const LogIndex index_;
  Owners listed_, target_;
  CopiesRecord record_;
  MemberId primary_;  // It may have failed or restarted until advance().
  MemberId wantedPrimary_;
  Owners retries_;  // These in-sync owners must merge again, because a call of their hook has failed.
  std::vector<Order> orders_;
  Owners released_;
  bool hasFinishedMove_ = false, hasFailedOver_ = false;
};

}  // namespace clusterkit
