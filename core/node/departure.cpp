#include "node/departure.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {
namespace {

constexpr Duration kPoll = std::chrono::milliseconds(10);
constexpr Duration kUndrainLimit = std::chrono::milliseconds(300);
// An election takes less; without a leader nothing moves.
constexpr Duration kLeaderless = std::chrono::seconds(2);
constexpr Duration kAnnounceTimeout = std::chrono::milliseconds(500);

}  // namespace

Departure::Departure(EventLoop& loop, Log& log, Coordinator& coordinator)
    : loop_(loop), log_(log), coordinator_(coordinator) {}

void Departure::leave(MonotonicTime deadline, Task done) {
  deadline_ = deadline;
  ledAt_ = loop_.now();
  done_ = std::move(done);
  const bool votes = !coordinator_.membership()->quorumOutside;
  log_.info("leaving", {{"effect", votes ? "its partitions and its vote go to others first"
                                         : "its partitions go to others first"}});
  coordinator_.propose(DrainNode{coordinator_.self(), true}, {}, deadline,
                       lifetime_.guard([this](WriteResult result) {
                         if (result.fate == WriteResult::Fate::NotDone) return end(result.text);
                         if (result.fate == WriteResult::Fate::Unknown) return stay();
                         if (result.fate == WriteResult::Fate::Applied && !result.outcome.applied())
                           return end(result.outcome.message);
                         await();
                       }));
}

void Departure::announceStop(Task done) {
  if (!coordinator_.membership()->leader || !anybodyStays() || hasLeft()) return done();
  deadline_ = loop_.now() + 2 * kAnnounceTimeout;
  done_ = std::move(done);
  coordinator_.propose(
      AnnounceStop{coordinator_.self(), coordinator_.boot()}, {}, loop_.now() + kAnnounceTimeout,
      lifetime_.guard([this](const WriteResult& result) {
        if (result.fate != WriteResult::Fate::Applied || !result.outcome.applied())
          log_.info("stop_not_announced", {{"reason", result.outcome.message + result.text}});
        awaitHandOver();
      }));
}

bool Departure::hasPrimaryToHandOver() const {
  const ClusterState& state = coordinator_.current();
  const NodeRecord* self = state.findNode(coordinator_.self());
  if (self == nullptr || !handsOverPrimaries(state, *self)) return false;
  const auto stays = [&state](MemberId owner) {
    return state.isLiveMember(owner) && !state.findNode(owner)->stopping;
  };
  return std::ranges::any_of(state.partitions->ownedBy(coordinator_.self()), [&](PartitionId partition) {
    return state.partitions->primaryOf(partition) == coordinator_.self() &&
           std::ranges::any_of(state.partitions->replicasOf(partition), stays);
  });
}

void Departure::awaitHandOver() {
  if (loop_.now() >= deadline_ || !hasPrimaryToHandOver()) return loop_.post(std::move(done_));
  loop_.timerAfter(kPoll, lifetime_.guard([this] { awaitHandOver(); }));
}

bool Departure::hasLeft() const {
  const NodeRecord* self = coordinator_.current().findNode(coordinator_.self());
  return self == nullptr || self->status == NodeStatus::Left;
}

// All others leave too, or are gone: nobody takes over any more.
bool Departure::anybodyStays() const {
  for (const auto& entry : coordinator_.current().nodes)
    if (entry.value->spec.member != coordinator_.self() && isPlaceable(entry.value->status)) return true;
  return false;
}

void Departure::await() {
  if (hasLeft()) return end({});
  if (coordinator_.membership()->leader) ledAt_ = loop_.now();
  const Duration leaderless = kLeaderless + coordinator_.consensus().failover();
  if (loop_.now() >= std::min(deadline_, ledAt_ + leaderless) || !anybodyStays())
    return awaitsOnlyCopies() ? leaveWithoutCopies() : stay();
  loop_.timerAfter(kPoll, lifetime_.guard([this] { await(); }));
}

// Returns true if the node has given everything away, so that only the hooks of the new owners keep it.
bool Departure::awaitsOnlyCopies() const {
  const MemberId self = coordinator_.self();
  const ClusterState& state = coordinator_.current();
  const auto membership = coordinator_.membership();
  const bool votes =
      !membership->quorumOutside && std::ranges::count(membership->all(MemberKind::Voter), self) > 0;
  return state.findNode(self)->leaving && !state.partitions->ownsAny(self) && !votes &&
         !coordinator_.leading();
}

// Only this node knows its deadline, so it ends the wait itself. If that fails, the leader does the same once
// the node is silent.
void Departure::leaveWithoutCopies() {
  log_.warn("copies_not_awaited",
            {{"effect",
              "hooks that are still copying lose this source; raise node.leave_timeout, "
              "or give a sink that copies nothing an events filter"}});
  const NodeRecord& self = *coordinator_.current().findNode(coordinator_.self());
  coordinator_.propose(
      SetNodeStatus{self.spec.member, self.incarnation, NodeStatus::Left, {}, {}, {}}, {},
      loop_.now() + kUndrainLimit, lifetime_.guard([this](const WriteResult& result) {
        const bool left = result.fate == WriteResult::Fate::Applied && result.outcome.applied();
        end(left ? "" : "the cluster has not confirmed it: " + result.outcome.message + result.text);
      }));
}

// The node stops like any other now, and the others need not take over what it has. A drain that an operator asked
// for outlives that.
void Departure::stay() {
  const NodeRecord* self = coordinator_.current().findNode(coordinator_.self());
  if (self != nullptr && self->drainRequested && !self->leaving)
    return end("it took too long; it is drained on when it comes back");
  coordinator_.propose(UndrainNode{coordinator_.self()}, {}, loop_.now() + kUndrainLimit,
                       lifetime_.guard([this](WriteResult) {
                         end("it took too long; the others will see the node as down");
                       }));
}

void Departure::end(std::string_view why) {
  if (why.empty())
    log_.info("left");
  else
    log_.warn("not_left", {{"reason", why}});
  loop_.post(std::move(done_));
}

}  // namespace clusterkit
