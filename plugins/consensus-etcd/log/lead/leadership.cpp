// Keeps the leadership, gives it up, and reports changes to the host.
#include "log/lead/leadership.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit::etcd {

Leadership::Leadership(const Parts& parts)
    : context_(parts.context),
      replica_(parts.replica),
      chain_(parts.chain),
      reader_(parts.reader),
      presence_(parts.presence),
      peers_(parts.peers) {}

void Leadership::advance(bool appending) {
  if (leaderValue_)
    resignIfRequired(*leaderValue_, appending);
  else
    tryToLead();
  reportRole();
  settleHandOver();
}

// Gives up the leadership for the first of four reasons that applies (../README.md, "Leadership"): it is lost
// already, the host has asked for a handover, most nodes cannot reach this one, or this node's disk is bad.
void Leadership::resignIfRequired(const Leader& own, bool appending) {
  if (hasLostLeadership(own)) return stopLeading(0);

  // A handover waits for the commands that this leader has accepted, but only briefly.
  const bool handOverIsDue =
      handOver_ && (!appending || context_.due(handOver_->since + context_.longPause()));
  if (handOverIsDue) return stopLeading(handOver_->successor);

  // The other two reasons need a successor, whose campaign a full engine would refuse.
  if (context_.health.whyFull(context_.now())) return;

  // The followers' reports change only with a survey, so each survey is evaluated once.
  const std::uint64_t survey = reader_.view().survey;
  const bool isNewSurvey = std::exchange(evaluatedSurvey_, survey) != survey;
  const std::uint64_t networkSuccessor = isNewSurvey ? successorIfUnreachable(own.epoch) : 0;
  const std::uint64_t diskSuccessor = successorIfDiskIsBad();
  if (networkSuccessor == 0 && diskSuccessor == 0) return;

  const bool isUnreachable = networkSuccessor != 0;
  const char* diskReason = replica_.storeIsFull() ? "this node's disk is full" : "this node's disk hangs";
  context_.host.log(CK_LOG_WARN, "etcd_leader_resigns",
                    {{"reason", isUnreachable ? "most nodes cannot reach this one" : diskReason}});
  resignedAsUnreachable_ = isUnreachable;
  stopLeading(isUnreachable ? networkSuccessor : diskSuccessor);
}

// Returns whether another node leads or may campaign at any moment, or this one cannot use the engine's log
// (../README.md, "Leadership").
bool Leadership::hasLostLeadership(const Leader& own) const {
  const bool logIsUnusable = !reader_.isGood();
  const bool keyHasChanged = reader_.view().leader != own;
  // The watch can deliver the first entry of a successor before a read shows its key.
  const bool laterEpochHasBegun = chain_.horizon().epoch > own.epoch;
  // The key `leader` expires with the lease under which it was put, so a newer lease does not help.
  const bool leaseMayHaveExpired = !presence_.holds() || presence_.lease() != own.lease;
  return logIsUnusable || keyHasChanged || laterEpochHasBegun || leaseMayHaveExpired;
}

// If more than half of the lease holders report that the leader of `epoch` does not reply, returns the one of
// them with the highest id. This node counts as a holder, so the leader of two nodes stays. Reports are
// counted instead of silent followers, because a dead follower is silent too, and holds its lease until that
// expires (../README.md, "Decisions").
std::uint64_t Leadership::successorIfUnreachable(std::uint64_t epoch) const {
  std::size_t holders = 0, reporters = 0;
  std::uint64_t lastReporter = 0;
  for (const auto& [member, holder] : reader_.view().holders) {
    if (!isMember(member)) continue;
    ++holders;
    const bool reportsNoReply = holder.unreachableEpoch == epoch;
    if (!reportsNoReply) continue;
    ++reporters;
    lastReporter = member;
  }
  return 2 * reporters > holders ? lastReporter : 0;
}

// A node applies only what its store has accepted, and a leader that cannot apply renews no lease of a
// session or a worker. So it hands over if its disk is full or hangs (../README.md, "Decisions").
std::uint64_t Leadership::successorIfDiskIsBad() {
  // A full disk stops the log from growing, so the successor can be required to have all of it.
  if (replica_.storeIsFull()) return bestFollower(replica_.end().index);

  // The wait of 40 % of the lease outlasts one slow sync. Equally slow disks stall at different moments, so
  // a shorter one would hand over to a follower that is no faster.
  const std::optional<MonotonicTime> since = replica_.stalledSince();
  const bool hangs = since && context_.due(*since + 2 * context_.longPause());
  if (!hangs) return 0;
  // The log still grows, so a follower's last report may never reach its end. It is enough that the follower
  // has applied more than this node.
  return bestFollower(replica_.applied().index + 1);
}

// Returns the follower that has applied the most, because only a node with the whole log can campaign. It
// must hold a lease, have sent a message recently, and have applied `minApplied`. Among equals, the lowest id
// wins (../README.md, "Leadership").
std::uint64_t Leadership::bestFollower(std::uint64_t minApplied) const {
  std::uint64_t best = 0, bestApplied = 0;
  for (const auto& [member, holder] : reader_.view().holders) {  // They are in the order of their ids.
    if (!isMember(member) || !peers_.hears(member, context_.now())) continue;  // A node never hears itself.
    const std::uint64_t applied = peers_.heard(member)->applied;
    if (applied < minApplied || (best != 0 && applied <= bestApplied)) continue;
    best = member;
    bestApplied = applied;
  }
  return best;
}

// If the key `leader` still has this node's value, leadOrRelease() deletes it in a later step.
void Leadership::stopLeading(std::uint64_t successor) {
  leaderValue_.reset();
  successor_ = successor;
  context_.again();
}

void Leadership::stepDown(std::uint64_t to, ck_token token) {
  if (!leaderValue_) {
    context_.host.complete(token, reported_.leader != 0 ? CK_NOT_LEADER : CK_UNAVAILABLE, reported_.leader);
    return;
  }
  const std::uint64_t successor = to != 0 ? to : bestFollower(0);
  const bool canTakeOver =
      successor != context_.self.id && reader_.view().holders.contains(successor) && isMember(successor);
  if (handOver_)
    context_.host.fail(token, CK_CONFLICT, "leadership is being handed over");
  else if (const auto full = context_.health.whyFull(context_.now()))
    context_.host.fail(token, CK_CONFLICT, full->text);
  else if (!canTakeOver)
    context_.host.fail(token, CK_CONFLICT, "no such other member holds a lease in etcd");
  else
    handOver_ = HandOver{token, to, successor, context_.now()};
}

void Leadership::settleHandOver() {
  if (!handOver_ || leaderValue_) return;
  const HandOver handOver = *handOver_;
  if (reported_.leader == 0 && !context_.due(handOver.since + context_.lease())) return;
  handOver_.reset();
  const bool reached =
      reported_.leader != 0 && (handOver.requested == 0 || handOver.requested == reported_.leader);
  context_.host.complete(handOver.token, reached ? CK_OK : CK_TIMEOUT);
}

// A key `leader` with this member's id belongs to an earlier run, or is being given up.
std::uint64_t Leadership::knownLeader(std::uint64_t epoch) {
  if (leaderValue_) return context_.self.id;
  const std::optional<Leader>& leader = reader_.view().leader;
  if (!reader_.isGood() || !leader || leader->epoch != epoch || leader->member == context_.self.id) return 0;
  if (replica_.isRemoved() || presence_.problem()) return 0;
  // After a whole TTL without contact, the leader's lease may have expired unnoticed.
  const bool isOutOfContact =
      context_.due(context_.health.contactAt().value_or(MonotonicTime()) + presence_.ttl());
  return isOutOfContact ? 0 : leader->member;
}

std::uint32_t Leadership::role() const {
  if (replica_.isRemoved()) return CK_ROLE_REMOVED;
  if (leads()) return CK_ROLE_LEADER;
  return replica_.isMember() ? CK_ROLE_FOLLOWER : CK_ROLE_LEARNER;
}

void Leadership::reportRole() {
  const std::uint64_t epoch = std::max({reported_.epoch, chain_.horizon().epoch, reader_.view().head.epoch});
  const ReportedRole current{role(), epoch, knownLeader(epoch)};
  if (current == reported_) return;
  if (current.epoch != reported_.epoch || current.leader != reported_.leader) electedAt_ = context_.now();
  reported_ = current;
  context_.again();
  context_.up->role(context_.cx(), current.role, current.epoch, current.leader);
}

}  // namespace clusterkit::etcd
