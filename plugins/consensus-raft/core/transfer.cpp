// Handing leadership over (3.10): the target is brought up to date, proposals wait, then it campaigns at
// once.
#include <algorithm>
#include <utility>

#include "quorum.hpp"
#include "raft.hpp"

namespace clusterkit::raft {

void Raft::on(const TransferLeadership& event) {
  LeaderState* leader = leading();
  if (leader == nullptr) {
    finish(event.handle, leader_ ? OutcomeCode::NotLeader : OutcomeCode::Unavailable);
    return;
  }
  const MemberId to = event.to ? event.to : bestVoter();
  const Member* member = configuration().find(to);
  const bool possible = member != nullptr && to != self_ && member->kind == MemberKind::Voter;
  if (!possible || transfer_.isActive()) {
    finish(event.handle, OutcomeCode::Conflict);
    return;
  }
  beginTransfer({.to = to, .isNamed = to == event.to, .handle = event.handle});
}

void Raft::beginTransfer(const LeadershipTransfer::Request& request) {
  appendGathered();
  transfer_.begin(now_, request, leading()->disk.commitTime());
  replicateTo(request.to, *follower(request.to), Hint::Always);
  tellTransferTarget();
}

// The voter that holds most of the log, among those that answer.
MemberId Raft::bestVoter() const {
  MemberId best;
  LogIndex match;
  for (const auto& [member, progress] : leading()->progress) {
    const Member* m = configuration().find(member);
    const bool answers = progress.heardInTerm && now_ - progress.lastContact < options_.electionTimeout;
    if (m == nullptr || m->kind != MemberKind::Voter || !answers) continue;
    if (!best || progress.matchIndex > match) {
      best = member;
      match = progress.matchIndex;
    }
  }
  return best;
}

void Raft::tellTransferTarget() {
  if (transfer_.tryTellTarget(leading()->progress, log_.lastIndex())) send(transfer_.target(), TimeoutNow{});
}

// A majority without this leader has responded lately, although perhaps over bad links.
bool Raft::othersCouldElect() const {
  return hasQuorum(configuration(), [this](MemberId id) {
    const Progress* p = progressOf(id);
    return p != nullptr && now_ - p->lastContact < 4 * timer_.timeout().at(now_);
  });
}

void Raft::tickTransfer() {
  if (!transfer_.isActive()) return;
  if (const LeaderState* leader = leading()) {
    if (!configuration().isVoter(transfer_.target())) return transfer_.giveUp(ready_);
    const bool wasPaused = leader->forgivenUntil && now_ < *leader->forgivenUntil;
    const bool mayResign = !wasPaused && othersCouldElect();
    if (mayResign && transfer_.isStuck(now_, configuration(), leader->progress, log_.lastIndex())) {
      send(transfer_.target(), TimeoutNow{});
      transfer_.waitUntil(now_ + 3 * timer_.timeout().at(now_));  // The caller learns who wins.
      // Voters that have fallen silent, as when all nodes stop, say nothing about this node's network.
      const bool othersRespond = hasQuorum(configuration(), [this](MemberId id) {
        return id == self_ || now_ - progressOf(id)->lastContact < options_.electionTimeout / 2;
      });
      return resign(othersRespond ? std::optional(Alarm::AppendsLost) : std::nullopt);
    }
  }
  if (now_ >= transfer_.deadline()) transfer_.giveUp(ready_);
}

// Gives up leadership without a client asking for it: the best voter is told to campaign at once.
void Raft::handOver() {
  const MemberId best = bestVoter();
  if (best) send(best, TimeoutNow{});
}

// This node has the longest log and would win the next election, so it lets the others campaign first.
void Raft::resign(std::optional<Alarm> why) {
  const bool abstains = othersCouldElect();
  if (why) ready_.alarms.push_back(*why);
  becomeFollower(term(), MemberId{});
  if (abstains) timer_.abstain(now_);
}

// While others may serve: the disk is full, or so many snapshots have failed that the log in memory has reached
// its limit.
std::optional<Alarm> Raft::whyUnfit() const {
  if (storeFull_) return Alarm::StoreFull;
  if (log_.bytes() >= options_.maxLogBytes) return Alarm::LogFull;
  return std::nullopt;
}

void Raft::tickFitness() {
  LeaderState* leader = leading();
  if (log_.bytes() < options_.maxLogBytes) gaveWayFull_ = false;
  if (leader == nullptr || now_ < leader->nextFitnessCheck) return;
  leader->nextFitnessCheck = now_ + options_.heartbeatInterval / 2;
  const std::optional<Alarm> why = whyUnfit();
  const bool asBefore = why && leader->unfit && leader->unfit->why == *why;
  if (!asBefore) {
    leader->unfit = why ? std::optional(Unfit{*why, now_}) : std::nullopt;
    return;
  }
  // A full disk stays full. Snapshots may recover.
  const int patience = *why == Alarm::StoreFull ? 1 : 30;
  if (!bestVoter() || now_ - leader->unfit->since < patience * options_.electionTimeout) return;
  // Nobody can be elected unless a majority can write without this disk: then it has committed what we could not
  // store. And when snapshots fail everywhere, leadership need not go round for ever.
  if (*why == Alarm::StoreFull && commit_ < log_.lastIndex()) return;
  if (*why == Alarm::LogFull && std::exchange(gaveWayFull_, true)) return;
  handOver();
  resign(why);
}

// This leader still commits and applies, so it hands over in an orderly way: the target first gets the whole log.
void Raft::tickDiskPace() {
  LeaderState* leader = leading();
  if (leader == nullptr || transfer_.isActive() || storeFull_ || !leader->disk.isTooSlow(now_, options_))
    return;
  const MemberId to = bestVoter();
  if (!to) return;
  leader->disk.restart();
  ready_.alarms.push_back(Alarm::StoreStalled);
  beginTransfer({.to = to, .isNamed = false, .handle = std::nullopt});
}

void Raft::on(MemberId from, const TimeoutNow&, const Message&) {
  if (isLeader() || from != leader_ || !mayCampaign()) return;
  campaign(VoteReason::Transfer);
}

}  // namespace clusterkit::raft
