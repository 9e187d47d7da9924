// The leader's side of membership: joins, announcements, removals, transfer. Everything [loop], and but for
// tryMoved() only while this node leads.
//
// A join is checked, the node's transport is reached, AddNode is committed; that consensus takes the node in
// (first as a learner) and that a removed one leaves it follows from the state, see leader_duties.hpp.
#pragma once

#include <map>

#include "cluster/replication/coordinator.hpp"
#include "controller/leader_gate.hpp"
#include "host/ports/transport_port.hpp"

namespace clusterkit {

class Admission {
 public:
  // When the leader last heard of a member; epoch start: never since it leads.
  using LastSeen = UniqueFunction<WallTime(MemberId)>;
  // Whether a member that returns now is flapping (RejoinNode::heldBack).
  using HoldsBack = UniqueFunction<bool(MemberId)>;
  // What would break if a node was removed now, or leadership handed over to it (0: to any); empty: nothing.
  using WhyNotRemove = UniqueFunction<std::string(MemberId, RemoveNode::Consent)>;
  using WhyNotTransfer = UniqueFunction<std::string(MemberId)>;
  using Successor = UniqueFunction<MemberId()>;  // See preferredSuccessor().

  Admission(EventLoop& loop, Coordinator& coordinator, TransportPort& transport, const NodeSpec& self,
            LastSeen lastSeen, HoldsBack holdsBack, WhyNotRemove whyNotRemove, WhyNotTransfer whyNotTransfer,
            Successor successor);

  void join(const JoinDuty& duty, MonotonicTime deadline, DutyAnswer answer);
  // On any node, while nobody leads: a member that asks from another address is tried there, for it may be its
  // vote that is missing. The next configuration says where it is.
  void tryMoved(const JoinDuty& duty);
  void announce(const AnnounceDuty& duty, MonotonicTime deadline, DutyAnswer answer);
  void remove(const RemoveDuty& duty, MonotonicTime deadline, DutyAnswer answer);
  void transfer(const TransferDuty& duty, DutyAnswer answer);
  void finishUpgrade(const FinishUpgradeDuty& duty, MonotonicTime deadline, DutyAnswer answer);

  std::optional<std::string> whyNoNewMember() const;
  // A node's announcement is in the log and not applied yet: its version is unknown, and the cluster's feature
  // level must not rise. An old node would stop at the command.
  bool isTakingIn() const { return *underWay_ > 0; }
  // A new term has begun: what earlier ones left in the log is applied.
  void reset() {
    underWay_ = std::make_shared<int>(0);
    announcedBoots_.clear();
  }

 private:
  enum class Standing : std::uint8_t { New, Member, Moved };  // Moved: a member, at another address
  struct Candidate {
    AddNode command;
    std::string by;
    MonotonicTime deadline;
    MonotonicTime reachableBy;
    DutyAnswer answer;
    Standing standing = Standing::New;
  };

  Standing standingOf(const Peer& peer) const;
  bool holdsBackReturn(const NodeSpec& node);
  void awaitReachable(std::shared_ptr<Candidate> candidate);
  void reached(std::shared_ptr<Candidate> candidate);
  void admit(std::shared_ptr<Candidate> candidate);
  void propose(CommandBody body, CommandRequest request, MonotonicTime deadline, DutyAnswer answer);
  void proposeNode(CommandBody body, std::string by, MonotonicTime deadline, DutyAnswer answer);
  void handOverFirst(DutyAnswer answer);
  void updatePeer(const NodeSpec& spec, UniqueFunction<void(std::optional<Failure>)> done);
  void answerLater(DutyAnswer answer, Result<DutyResult> result);

  EventLoop& loop_;
  Coordinator& coordinator_;
  TransportPort& transport_;
  Peer self_;
  LastSeen lastSeen_;
  HoldsBack holdsBack_;
  WhyNotRemove whyNotRemove_;
  WhyNotTransfer whyNotTransfer_;
  Successor successor_;
  std::shared_ptr<int> underWay_ = std::make_shared<int>(0);  // announcements of this term
  std::map<MemberId, std::uint64_t> announcedBoots_;          // Each member has last announced this run.
  Lifetime lifetime_;
};

// What a write ended with, as a duty's result. A command that apply refused is a result, with apply's own
// outcome.
Result<DutyResult> dutyResultOf(const WriteResult& result, ClusterId cluster);
// The key that came with a duty; `request` is what was asked for, in words that are equal for equal requests.
template <class Duty>
std::optional<Idempotency> idempotencyOf(const Duty& duty, std::string request) {
  if (duty.idempotencyKey.empty()) return std::nullopt;
  return Idempotency{duty.idempotencyKey, duty.knownIndex, std::move(request)};
}

}  // namespace clusterkit
