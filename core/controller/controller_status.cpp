// The controller decides the status of each node, and tells when a node was last seen.
#include "controller/controller.hpp"

#include <algorithm>
#include <utility>

#include "cluster/model/services.hpp"
#include "controller/topology.hpp"

namespace clusterkit {

// A lease begins to run out only when its node is suspect, so these commands wait for no other one.
void Controller::declareSuspects(Now now, Actions& actions) {
  const auto isSilent = [this, now](const NodeRecord* node) {
    return node != nullptr && isLive(node->status) &&
           (seen(*node) == Verdict::Suspect || seen(*node) == Verdict::Down) && awaitsLease(*node, now);
  };
  std::erase_if(suspectLanes_, [&](const auto& item) {
    return !item.second.busy && !isSilent(state_.findNode(item.first));
  });
  for (const auto& entry : state_.nodes) {
    const NodeRecord& node = *entry.value;
    if (!isSilent(&node)) continue;
    const MemberId member = node.spec.member;
    Lane& lane = suspectLanes_[member];
    if (node.status != NodeStatus::Suspect && lane.ready(now.steady))
      propose(
          lane,
          SetNodeStatus{member, node.incarnation, NodeStatus::Suspect, lastSeenAt(member, now), {}, Epoch()},
          actions);
  }
}

// Partitions without a primary wait for these commands, so the commands wait for no other one.
void Controller::declareDowns(Now now, Actions& actions) {
  const auto isDead = [this, now](const NodeRecord* node) {
    return node != nullptr && isLive(node->status) && seen(*node) == Verdict::Down &&
           !(node->status == NodeStatus::Draining && hasLeft(*node)) && !awaitsRestart(*node, now) &&
           !awaitsLease(*node, now);
  };
  std::erase_if(downLanes_,
                [&](const auto& item) { return !item.second.busy && !isDead(state_.findNode(item.first)); });
  for (const auto& entry : state_.nodes)
    if (isDead(entry.value.get())) downLanes_.try_emplace(entry.value->spec.member);
  if (downLanes_.empty()) return;
  // One plan covers all dead nodes. Its promotions are listed by the node whose command carries them.
  std::shared_ptr<const FailoverPlan> plan;
  std::map<MemberId, std::vector<OwnerChange>> promotions;
  for (const auto& entry : state_.nodes) {
    const NodeRecord& node = *entry.value;
    if (!isDead(&node)) continue;
    const MemberId member = node.spec.member;
    Lane& lane = downLanes_[member];
    if (!lane.ready(now.steady)) continue;
    if (!plan) {
      plan = planFailover(now);
      if (!plan) return;
      for (const Move& move : plan->moves) promotions[move.from.front()].push_back({move.partition, move.to});
    }
    SetNodeStatus down{member,
                       node.incarnation,
                       NodeStatus::Down,
                       lastSeenAt(member, now),
                       std::move(promotions[member]),
                       plan->mapEpoch,
                       /*onAnyMap=*/true};
    rebalancer_.entryLimit().trim(down.promotions);  // The rebalancer promotes the rest.
    propose(lane, std::move(down), actions);
  }
}

// The application keeps serving while its daemon restarts. Only its port is checked meanwhile, so the wait is
// short.
bool Controller::awaitsRestart(const NodeRecord& node, Now now) const {
  constexpr Duration kRestartTimeout = std::chrono::seconds(5);
  return node.stopping && node.application == ApplicationStatus::Passing && announcesStarts(state_, node) &&
         !stoppedServers_.contains(node.spec.member) &&
         now.steady - detector_.lastSeen(node.spec.member).value_or(ledSince_) < kRestartTimeout;
}

// A server that is known to have stopped with its node acts on no lease.
bool Controller::awaitsLease(const NodeRecord& node, Now now) const {
  const bool hasStopped = node.stopping && stoppedServers_.contains(node.spec.member);
  return !hasStopped && !leases_.hasExpired(state_, node, primaryLease_, now.steady);
}

// New owners may still be copying from a drained node. A node that is gone cannot wait for them. One that is
// stopping has little time, so it waits only for the copies of its own partitions.
bool Controller::awaitsHooks(const NodeRecord& node) const {
  const SinkPace& pace = rebalancer_.pace();
  if (seen(node) == Verdict::Down) return false;
  if (!node.leaving) return pace.behind.has_value();
  return pace.orders && pace.orders->isCopyingAny(state_, node.partitionsBeforeLeave);
}

bool Controller::awaitsDown() const { return !downLanes_.empty(); }

std::optional<CommandBody> Controller::nextStatusChange(Now now) const {
  for (const auto& entry : state_.nodes) {
    if (downLanes_.contains(entry.value->spec.member)) continue;
    if (auto change = statusChangeFor(*entry.value, now)) return change;
  }
  if (auto removal = deadNodes_.nextRemoval(state_, consensus_, now)) return *removal;
  return std::nullopt;
}

std::optional<CommandBody> Controller::statusChangeFor(const NodeRecord& node, Now now) const {
  const auto become = [&](NodeStatus status) {
    const MemberId member = node.spec.member;
    return SetNodeStatus{member, node.incarnation, status, lastSeenAt(member, now), {}, Epoch()};
  };
  // Without health checks there are no verdicts, but the leader still polls all members for their sinks.
  const auto respondsUnwatched = [&] {
    const auto run = runs_.find(node.spec.member);
    return healthChecks_ == HealthChecks::Disabled && run != runs_.end() && run->second.seen &&
           now.steady - *run->second.seen < std::chrono::milliseconds(500);
  };
  const Verdict verdict = seen(node);
  if (node.heldBack && isLive(node.status) && verdict == Verdict::Alive &&
      !damping_.holds(node.spec.member, now.steady))
    return ReadmitNode{node.spec.member, node.incarnation};
  switch (node.status) {
    case NodeStatus::Joining:
      if (verdict == Verdict::Alive && mayBecomeActive(node)) return become(NodeStatus::Active);
      return std::nullopt;
    case NodeStatus::Draining:
      if (hasLeft(node) && !awaitsHooks(node)) return become(NodeStatus::Left);
      if (hasLeft(node)) return std::nullopt;
      [[fallthrough]];
    case NodeStatus::Active:
      if (verdict == Verdict::Suspect && !suspectLanes_.contains(node.spec.member))
        return become(NodeStatus::Suspect);
      return std::nullopt;
    case NodeStatus::Suspect:
      if (verdict == Verdict::Alive) return become(NodeStatus::Active);
      return std::nullopt;
    case NodeStatus::Down:
      // The node was partitioned and has not restarted, so only the leader knows that it is back. It may even
      // be the leader by now. A restarted node announces itself instead.
      if ((verdict == Verdict::Alive || respondsUnwatched()) && isSameRun(node))
        return RejoinNode{node.spec, node.lastSeenAt, holdsBackReturn(node.spec.member, now)};
      return std::nullopt;
    case NodeStatus::Left: return std::nullopt;
  }
  return std::nullopt;
}

std::shared_ptr<const FailoverPlan> Controller::planFailover(Now now) const {
  const std::vector<MemberId> failing = nodesFailing(state_, followed(state_));
  std::vector<PlacementNode> nodes;
  for (const auto& entry : state_.nodes) {
    const NodeRecord& other = *entry.value;
    const bool lives = isLive(other.status) && seen(other) != Verdict::Down &&
                       other.status != NodeStatus::Joining &&
                       std::find(failing.begin(), failing.end(), other.spec.member) == failing.end();
    const bool leaves = other.drainRequested || other.status == NodeStatus::Draining;
    const NodeStanding standing = !lives   ? NodeStanding::Absent
                                  : leaves ? NodeStanding::Leaving
                                           : NodeStanding::Available;
    nodes.push_back({other.spec.member,
                     other.spec.id,
                     other.spec.zone,
                     other.spec.weight,
                     standing,
                     {},
                     lacksService(state_, other)});
  }
  return rebalancer_.planFailover(state_, std::move(nodes), now.steady);
}

// The log of a learner has to be nearly complete before its node takes partitions over.
bool Controller::mayBecomeActive(const NodeRecord& node) const {
  const ConsensusMember* member = consensus_.find(node.spec.member);
  return node.spec.member == self_.member || (member && member->catchUp == CatchUp::CaughtUp);
}

// A node has left once it owns no partition and no quorum needs it.
bool Controller::hasLeft(const NodeRecord& node) const {
  const MemberId id = node.spec.member;
  const ConsensusMember* member = consensus_.find(id);
  if (id == self_.member || (member && member->vote == Vote::Voter)) return false;
  return !isInvolved(state_, id);
}

StopVerdict Controller::judgeStop(const NodeRecord& node, HookEvidence hooks) const {
  const auto responds = [this](const NodeRecord& other) {
    return seen(other) == Verdict::Alive && isSameRun(other);
  };
  return clusterkit::judgeStop(node, consensus_, state_, {responds, std::move(hooks)});
}

bool Controller::isSameRun(const NodeRecord& node) const {
  if (node.spec.member == self_.member) return self_.of(node.spec);
  const auto run = runs_.find(node.spec.member);
  return run != runs_.end() && run->second.boot == node.spec.boot;
}

Verdict Controller::seen(const NodeRecord& node) const {
  if (node.spec.member == self_.member) return Verdict::Alive;
  // Without health checks nobody is ever suspected, and whoever announces itself is believed.
  if (healthChecks_ == HealthChecks::Disabled) {
    return node.status == NodeStatus::Down ? Verdict::Unknown : Verdict::Alive;
  }
  const Verdict verdict = detector_.verdictOf(node.spec.member);
  // The silence of a machine that is known to shut down needs no further confirmation.
  const bool isShutDown = node.stopping && stoppedServers_.contains(node.spec.member);
  return verdict == Verdict::Suspect && isShutDown ? Verdict::Down : verdict;
}

// Only the run that the state knows is considered. A new run responds to probes before it is announced, which
// says nothing about how long the node was away.
WallTime Controller::lastSignOfLife(MemberId node, Now now) const {
  const auto run = runs_.find(node);
  if (run == runs_.end() || !run->second.seen) return seenEarlier(node, now);
  return now.wall - (now.steady - *run->second.seen);
}

WallTime Controller::lastSeenAt(MemberId member, Now now) const {
  const auto seen = detector_.lastSeen(member);
  return seen ? now.wall - (now.steady - *seen) : seenEarlier(member, now);
}

// A node that was live under the previous leader counts as seen when this node last heard from that leader.
WallTime Controller::seenEarlier(MemberId member, Now now) const {
  const NodeRecord* node = state_.findNode(member);
  const auto then = liveThen_.find(member);
  if (!heardAt_ || node == nullptr || then == liveThen_.end() || then->second != node->incarnation) return {};
  return now.wall - (now.steady - *heardAt_);
}

}  // namespace clusterkit
