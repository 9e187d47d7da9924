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
  if (!possible || leader->transfer) {
    finish(event.handle, OutcomeCode::Conflict);
    return;
  }
  beginTransfer(event.to, to, event.handle);
}

// The target needs a sync to catch up, one for its own vote, and one of another voter.
void Raft::beginTransfer(MemberId asked, MemberId to, std::optional<Handle> handle) {
  LeaderState& leader = *leading();
  appendGathered();
  const Duration syncs = std::min(4 * leader.disk.commitTime(), 10 * options_.electionTimeout);
  leader.transfer = Transfer{asked, to, handle, now_ + std::max(options_.electionTimeout, syncs)};
  leader.transfer->begunAt = now_;
  replicateTo(to, *follower(to), Hint::Always);
  tellTransferTarget();
}

void Raft::endTransfer(std::optional<Transfer>& transfer, OutcomeCode code) {
  if (const auto handle = std::exchange(transfer, std::nullopt)->handle) finish(*handle, code);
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
  LeaderState* leader = leading();
  if (leader == nullptr || !leader->transfer || leader->transfer->told) return;
  const Progress* progress = progressOf(leader->transfer->to);
  if (progress == nullptr || progress->matchIndex < log_.lastIndex()) return;
  leader->transfer->told = true;
  send(leader->transfer->to, TimeoutNow{});
}

// If the last entry has not reached a majority within a whole timeout, nobody is served by keeping the lead.
// A caller that has named no target wants any other leader, so it is enough that the best voter has gone silent.
bool Raft::transferIsStuck() const {
  const LeaderState& leader = *leading();
  const Transfer& transfer = *leader.transfer;
  const bool wasPaused = leader.forgivenUntil && now_ < *leader.forgivenUntil;
  if (now_ - transfer.begunAt < options_.electionTimeout || wasPaused || !othersCouldElect()) return false;
  const auto responds = [this](MemberId id) {
    return now_ - progressOf(id)->lastContact < options_.electionTimeout;
  };
  const auto receives = [&](MemberId id) {
    if (id == self_) return true;
    const Progress& p = *progressOf(id);
    const bool waitsForItsDisk = p.receivedIndex > p.matchIndex && responds(id);
    return waitsForItsDisk || std::max(p.matchIndex, p.receivedIndex) >= log_.lastIndex();
  };
  if (!hasQuorum(configuration(), receives)) return true;
  return transfer.handle && !transfer.asked && now_ >= transfer.deadline && !responds(transfer.to);
}

// A majority without this leader has responded lately, although perhaps over bad links.
bool Raft::othersCouldElect() const {
  return hasQuorum(configuration(), [this](MemberId id) {
    const Progress* p = progressOf(id);
    return p != nullptr && now_ - p->lastContact < 4 * timeout_.at(now_);
  });
}

void Raft::tickTransfer() {
  if (LeaderState* leader = leading(); leader != nullptr && leader->transfer) {
    const bool gone = !configuration().isVoter(leader->transfer->to);
    if (!gone && transferIsStuck()) {
      send(leader->transfer->to, TimeoutNow{});
      leader->transfer->deadline = now_ + 3 * timeout_.at(now_);  // The caller learns who wins.
      // Voters that have fallen silent, as when all nodes stop, say nothing about this node's network.
      const bool othersRespond = hasQuorum(configuration(), [this](MemberId id) {
        return id == self_ || now_ - progressOf(id)->lastContact < options_.electionTimeout / 2;
      });
      return resign(othersRespond ? std::optional(Alarm::AppendsLost) : std::nullopt);
    }
    if (!gone && now_ < leader->transfer->deadline) return;
    endTransfer(leader->transfer, OutcomeCode::Timeout);
  } else if (departing_ && now_ >= departing_->deadline) {
    endTransfer(departing_, OutcomeCode::Timeout);
  }
}

// Leadership has ended while a transfer was under way: how it ended shows with the next leader. Who only
// wanted this node to lead no longer is content with any other.
void Raft::settleTransfer() {
  if (!departing_) return;
  const bool reached = departing_->asked ? leader_ == departing_->asked : leader_ != self_;
  endTransfer(departing_, reached ? OutcomeCode::Ok : OutcomeCode::Timeout);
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
  becomeFollower(term_, MemberId{});
  if (!abstains) return;
  electionDeadline_ += 2 * timeout_.at(now_);
  abstainsUntil_ = electionDeadline_;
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
  if (leader == nullptr || leader->transfer || storeFull_ || !leader->disk.isTooSlow(now_, options_)) return;
  const MemberId to = bestVoter();
  if (!to) return;
  leader->disk.restart();
  ready_.alarms.push_back(Alarm::StoreStalled);
  beginTransfer(MemberId{}, to, std::nullopt);
}

void Raft::on(MemberId from, const TimeoutNow&, const Message&) {
  if (isLeader() || from != leader_ || !mayCampaign()) return;
  campaign(VoteReason::Transfer);
}

}  // namespace clusterkit::raft
