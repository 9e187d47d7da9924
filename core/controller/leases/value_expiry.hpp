// The expiry of keys that have a TTL.
#pragma once

#include "controller/leases/expiry_proposer.hpp"
#include "controller/leases/value_deadlines.hpp"

namespace clusterkit {

// ValueExpiry counts the TTLs of keys on every node, so that a new leader continues with its own count. While
// a proposer is attached, it proposes the deletion of expired keys, one batch at a time.
//
// It outlives terms, because a batch can: the keys of a failed batch become due again whenever its result
// arrives, and a later term waits for that result. It runs on the node loop. The loop and the coordinator
// must outlive it.
class ValueExpiry final : public ExpirySource {
 public:
  ValueExpiry(EventLoop& loop, Coordinator& coordinator) : loop_(loop), coordinator_(coordinator) {}
  ValueExpiry(const ValueExpiry&) = delete;
  ValueExpiry& operator=(const ValueExpiry&) = delete;

  // Updates the deadlines. Call it after every applied batch of entries, and after a snapshot.
  void onState(const ClusterState& state, ClusterObserver::Events events);
  // Attaches the proposer of the current term, whose source must be this object. Null detaches it.
  void setProposer(ExpiryProposer* proposer);

 private:
  MonotonicTime nextExpiry() const override;
  void proposeDue(std::size_t maxEnds) override;
  void scanLater();
  void schedule();

  EventLoop& loop_;
  Coordinator& coordinator_;
  ValueDeadlines deadlines_;
  ExpiryProposer* proposer_ = nullptr;  // The proposer is null while this node does not lead.
  bool scanPosted_ = false;
  bool proposing_ = false;       // A batch of this or an earlier term waits for its result.
  MonotonicTime pausesUntil_{};  // After a failed batch, no other is proposed before this time.
  Lifetime lifetime_;
};

}  // namespace clusterkit
