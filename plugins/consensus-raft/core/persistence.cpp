// What goes to disk, what waits for it, and what came from it at the start.
#include <algorithm>
#include <stdexcept>

#include "invariant.hpp"
#include "raft.hpp"

namespace clusterkit::raft {

Raft::Raft(Options options, InitialState initial, std::uint64_t seed) : Raft(options, initial, Prng(seed)) {}

Raft::Raft(const Options& options, InitialState& initial, Prng prng)
    : options_(options),
      cluster_(initial.cluster),
      self_(initial.self),
      durability_(LogIndex{}),
      snapshots_(options),
      reads_(options, RequestId{prng.next()}),
      transfer_(options, initial.self),
      timer_(options, prng) {
  if (const std::string problem = options_.problem(); !problem.empty()) throw std::invalid_argument(problem);
  if (!cluster_ || !self_) throw std::invalid_argument("cluster and member must not be 0");
  loadState(initial);
}

void Raft::loadState(InitialState& initial) {
  const bool isEmpty = initial.entries.empty() && !initial.snapshot.index && initial.hard == HardState{};
  if (initial.bootstrap) {
    if (!isEmpty || initial.repairing)
      throw std::invalid_argument("a new cluster needs an empty store, this one holds a past life");
    bootstrap(*initial.bootstrap);
    return;
  }
  if (!isEmpty && !initial.hard.term) {
    throw std::invalid_argument(
        "the store holds a log but no term and vote; restore them or remove this member");
  }
  if (!isEmpty) loadLog(initial);
  if (log_.lastTerm() > initial.hard.term) {
    throw std::invalid_argument("the stored term " + std::to_string(initial.hard.term.value) +
                                " is older than the log's " + std::to_string(log_.lastTerm().value) +
                                "; restore the store or remove this member");
  }
  durability_ = Durability(log_.lastIndex());
  commit_ = std::max(snapshots_.newest().index, std::min(initial.hard.commit, log_.lastIndex()));
  hard_ = HardStateTracker({initial.hard.term, initial.hard.votedFor, commit_});
  apply_ = ApplyCursor(snapshots_.newest().index);
  repair_ = LogRepair(initial, log_.lastIndex());
  removed_ = configurations_.asOf(commit_).configuration->isRemoved(self_);
}

// The configuration in force is the newest in the log, committed or not (4.1).
void Raft::loadLog(InitialState& initial) {
  const SnapshotMeta& snapshot = initial.snapshot;
  snapshots_.adopt(snapshot);
  if (snapshot.index) {
    if (!snapshot.configuration) throw std::invalid_argument("the snapshot has no configuration");
    log_.resetTo(snapshot.index, snapshot.term);
    configurations_.reset(snapshot.configurationIndex, snapshot.configuration);
  }
  for (Entry& entry : initial.entries) {
    if (entry.index <= snapshot.index) continue;
    if (entry.index != next(log_.lastIndex()) || entry.term < log_.lastTerm()) {
      throw std::invalid_argument("the stored log has a gap or falling terms at index " +
                                  std::to_string(entry.index.value));
    }
    if (entry.isConfiguration()) configurations_.append(entry.index, entry.configuration());
    log_.append(std::move(entry));
  }
}

void Raft::bootstrap(const Member& local) {
  if (local.id != self_) throw std::invalid_argument("a new cluster begins with the local member");
  adoptTerm(Term{1});
  appendEntry(Entry{LogIndex{1}, term(), std::make_shared<const Configuration>(soleVoter(local))});
}

void Raft::firstTick() {
  started_ = true;
  resetElectionTimer();
  if (snapshots_.newest().index) apply_.restore(snapshots_.newest(), ready_);
  if (removed_) ready_.alarms.push_back(Alarm::RemovedFromCluster);
  if (repair_.isActive()) ready_.alarms.push_back(Alarm::LogLostTail);
  const bool alone = configuration().voters() == std::vector<MemberId>{self_} && !configuration().isJoint();
  if (alone) timer_.expire(now_);  // nobody to wait for
}

void Raft::adoptTerm(Term term) {
  hard_.adoptTerm(term);
  termLeader_ = MemberId{};
  acks_ = {};
  repair_.noteNewTerm();
  timer_.clearSuspicion();
}

void Raft::appendEntry(Entry entry) {
  const LogIndex index = entry.index;
  const ConfigurationPtr configuration = entry.isConfiguration() ? entry.configuration() : nullptr;
  log_.append(std::move(entry));
  if (configuration == nullptr) return;
  configurations_.append(index, configuration);
  configurationChanged();
}

void Raft::truncateLog(LogIndex from) {
  ensure(from > commit_, "CommittedEntriesNeverChange", [&] {
    return "index " + std::to_string(from.value) + " conflicts, committed up to " +
           std::to_string(commit_.value);
  });
  ensure(!isLeader(), "LeaderNeverTruncates", [&] { return "index " + std::to_string(from.value); });
  if (from <= durability_.submittedIndex()) {
    ready_.truncateFrom = ready_.truncateFrom ? std::min(*ready_.truncateFrom, from) : from;
  }
  log_.truncateFrom(from);
  durability_.truncateFrom(from);
  configurations_.truncateFrom(from);
}

void Raft::persistStep() {
  const LogIndex last = log_.lastIndex();
  if (last > durability_.submittedIndex()) {
    ready_.entries = log_.slice(next(durability_.submittedIndex()), last, UINT64_MAX);
  }
  const bool flushCommit = hard_.isCommitDue(now_, commit_);
  const bool urgent = hard_.hasChanged() || ready_.truncateFrom || !ready_.entries.empty();
  if (!urgent && !flushCommit && !ready_.compactTo) return;
  // The commit index is a hint for the next start: with each append it would cost the store a page each time.
  // A configuration takes it along, so that whoever has stored it knows that the one before is committed.
  const bool reconfigures = configurations_.latestIndex() > durability_.submittedIndex();
  if (hard_.hasChanged() || flushCommit || (reconfigures && commit_ != hard_.writtenCommit())) {
    ready_.hardState = hard_.write(commit_, durability_.nextBatch(), now_ + options_.heartbeatInterval);
  }
  ready_.sync = urgent ? SyncNeed::Now : SyncNeed::Lazy;
  ready_.batch = durability_.nextBatch();
  durability_.submit(last);
}

void Raft::finishReady() {
  acknowledge();
  handOut();
  persistStep();
  if (LeaderState* leader = leading())
    leader->disk.observe(now_, {log_.lastIndex(), durability_.durableIndex(), commit_}, options_);
  reporter_.report({role(), term(), leader_}, configurations_, ready_);
}

void Raft::checkInvariants() const {
  // Each step asks: what tells of a failure is made only then.
  const auto order = [](LogIndex low, LogIndex high, const char* name) {
    if (low > high) [[unlikely]]
      breakInvariant(name, [=] { return std::to_string(low.value) + " > " + std::to_string(high.value); });
  };
  order(commit_, log_.lastIndex(), "CommitWithinLog");
  order(apply_.handedOut(), commit_, "OnlyCommittedEntriesAreApplied");
  order(apply_.applied(), apply_.handedOut(), "OnlyCommittedEntriesAreApplied");
  order(durability_.durableIndex(), log_.lastIndex(), "DurableWithinLog");
  order(acks_.verified(), log_.lastIndex(), "VerifiedWithinLog");
  order(log_.baseIndex(), snapshots_.newest().index, "LogCutBelowASnapshot");
  ensure(log_.lastTerm() <= term(), "LogTermWithinTerm",
         [&] { return std::to_string(log_.lastTerm().value); });
  ensure(!isLeader() || (hard_.votedFor() == self_ && leader_ == self_), "LeaderWasElected",
         [&] { return "term " + std::to_string(term().value); });
}

}  // namespace clusterkit::raft
