#include "cluster/replication/coordinator.hpp"

#include <utility>

#include "base/utf8.hpp"
#include "cluster/codec/command_codec.hpp"
#include "cluster/codec/upgrade.hpp"
#include "cluster/replication/serving_monitor.hpp"

namespace clusterkit {
namespace {

// Readers on other threads are done with a replaced state after this time.
constexpr Duration kReaderGrace = std::chrono::milliseconds(250);

std::unique_ptr<const std::shared_ptr<const Membership>> shared(Membership membership) {
  return std::make_unique<const std::shared_ptr<const Membership>>(
      std::make_shared<const Membership>(std::move(membership)));
}

// A certificate may have a name of any length.
std::string shortened(std::string by) {
  return by.size() <= kMaxByBytes ? std::move(by) : cutUtf8(by, kMaxByBytes);
}

bool awaitsMigration(const ClusterState& state, const CommandBody& body) {
  return isMigrating(state) && !isPartOfMigration(body);
}

}  // namespace

Coordinator::Coordinator(EventLoop& loop, Log& log, Fatal fatal, Workers* background,
                         std::uint64_t workPerTurn)
    : loop_(loop),
      log_(log),
      fatal_(std::move(fatal)),
      background_(loop, background),
      applier_(background_, workPerTurn, [this] { consensus().applied(current_.appliedIndex); }),
      published_(std::make_unique<const ClusterState>()),
      membership_(shared(Membership())) {}

Coordinator::~Coordinator() = default;

void Coordinator::attach(PluginStack& stack, MemberId self, std::uint64_t boot) {
  stack_ = &stack;
  self_ = self;
  boot_ = boot;
  if (stack.consensus().quorumOutside()) {
    Membership first = *membership();
    first.quorumOutside = true;
    membership_.publish(shared(std::move(first)));
  }
  peers_ = std::make_unique<PeerLink>(stack.transport(), log_);
  leaderPath_ =
      std::make_unique<LeaderForwarder>(loop_, stack, *peers_, clock_, LeaderForwarder::Self{self, boot});
  reads_ = std::make_unique<ReadPath>(loop_, stack.consensus());
  snapshots_ = std::make_unique<Snapshotter>(loop_, background_, stack.store(), stack.consensus(), log_);
  serving_ = std::make_unique<ServingMonitor>(loop_, log_, *this, stack.store(), stack.transport(), *reads_);
}

void Coordinator::stop() {
  if (serving_) serving_->stop();
  if (leaderPath_) leaderPath_->stop();
  if (snapshots_) snapshots_->stop();
}

void Coordinator::propose(CommandBody body, CommandRequest request, MonotonicTime deadline,
                          WriteHandler handler, Route route) {
  if (awaitsMigration(current(), body) || notYet(current(), body)) {
    // The level may have risen without this node having applied that yet.
    return readBarrier(
        deadline, [this, alive = lifetime_.watch(), body = std::move(body), request = std::move(request),
                   deadline, h = std::move(handler), route](const Result<LogIndex>& barrier) mutable {
          if (alive.expired()) return h({WriteResult::Fate::NotDone, {}, Status::Unavailable, kNodeStops});
          if (awaitsMigration(current(), body))
            return h({WriteResult::Fate::NotDone, {}, Status::Unavailable, migrationText(current())});
          auto refusal = notYet(current(), body);
          if (!refusal) return propose(std::move(body), std::move(request), deadline, std::move(h), route);
          if (!barrier) return h({WriteResult::Fate::NotDone, {}, Status::NotLeader, barrier.failure().text});
          h({WriteResult::Fate::Applied, *std::move(refusal), Status::Ok, {}});
        });
  }
  request.by = shortened(std::move(request.by));
  leaderPath_->propose(std::move(body), std::move(request), deadline, std::move(handler), route);
}

bool Coordinator::commit(std::span<const Committed> entries) {
  if (broken_) return false;
  if (closed_) return true;
  auto applied = applier_.apply(current_, entries);
  if (!applied) return false;
  AppliedBatch& batch = applied->batch;
  if (batch.notUnderstood) {
    stopAt(*batch.notUnderstood);
    return false;
  }
  if (applied->usedBackground) retireCurrentState();
  if (batch.state) current_ = *std::move(batch.state);
  seal_ = std::move(batch.seal);
  publish(batch.events);
  for (const auto& [origin, outcome] : batch.outcomes)
    if (leaderPath_->wants(origin)) leaderPath_->applied(origin, outcome);
  if (applied->usedBackground) background_.destroy(std::move(batch));
  if (seal_)
    closeLog();
  else
    leaderPath_->committed(entries.back().term);
  return true;
}

void Coordinator::closeLog() {
  if (std::exchange(closed_, true)) return;
  applier_.abandon();
  // The results of the old log's snapshots that are being read or written go away with their owner.
  snapshots_ = std::make_unique<Snapshotter>(loop_, background_, stack_->store(), consensus(), log_);
  reads_->hold();
  leaderPath_->hold();
  if (seal_) leaderPath_->sealed();
  takeRole(Role::Follower, membership()->term, MemberId());
}

void Coordinator::openLog(std::uint64_t log) {
  closed_ = false;
  origin_ = LogIndex(seal_ ? current_.appliedIndex.value + 1 : 0);
  seal_.reset();
  Membership next = *membership();
  next.log = log;
  next.quorumOutside = consensus().quorumOutside();
  membership_.publish(shared(std::move(next)));
}

// A command that cannot be understood stops the node at that entry: to skip it would let the states part.
void Coordinator::stopAt(const AppliedBatch::NotUnderstood& entry) {
  broken_ = true;
  log_.error("command_not_understood", {{"index", entry.index}, {"reason", entry.reason}});
  fatal_("the log holds a command at index " + std::to_string(entry.index.value) +
         " that this version does not understand: " + entry.reason);
}

// The last holder of a state frees what the next state does not share, which can be every record. An extra reference
// that outlasts the readers makes the background thread that last holder.
void Coordinator::retireCurrentState() {
  loop_.timerAfter(kReaderGrace,
                   lifetime_.guard([this, old = std::make_unique<ClusterState>(current_)]() mutable {
                     // A version that had a reader when it was replaced is released only by another publication.
                     published_.publish(std::make_unique<const ClusterState>(current_));
                     background_.destroy(std::move(old));
                   }));
}

void Coordinator::publish(std::span<const std::shared_ptr<const ClusterEvent>> events) {
  published_.publish(std::make_unique<const ClusterState>(current()));
  recent_.add(current());
  stack_->store().levelReached(current().level);
  for (ClusterObserver* observer : observers_) observer->onState(current(), events);
}

void Coordinator::role(Role role, Term term, MemberId leader) {
  if (closed_) return;
  if (leader) reads_->resume();
  takeRole(role, term, leader);
}

void Coordinator::takeRole(Role role, Term term, MemberId leader) {
  auto next = std::make_unique<Membership>(*membership());
  if (leader && (leader != next->leader || term != next->term)) next->leaderSince = loop_.wall();
  next->role = role;
  next->term = term;
  next->leader = leader;
  next->shifted = consensus().isShifted();
  membership_.publish(shared(std::move(*next)));
  log_.info("role", {{"role", name(role)}, {"term", term}, {"leader", current().nodeIdOf(leader)}});
  leaderPath_->roleChanged(role, term, leader);
  serving_->roleChanged();
  for (ClusterObserver* observer : observers_) observer->onRole(role, term, leader);
}

void Coordinator::members(std::span<const Member> members, LogIndex index) {
  if (closed_) return;
  auto next = std::make_unique<Membership>(*membership());
  next->members.assign(members.begin(), members.end());
  next->configIndex = index;
  membership_.publish(shared(std::move(*next)));
  for (ClusterObserver* observer : observers_) observer->onMembers(members, index);
}

void Coordinator::snapshot(const SnapshotMeta& meta) {
  if (!broken_ && !closed_) snapshots_->write(meta, current());
}

void Coordinator::restore(const SnapshotMeta& meta, Restored restored) {
  if (closed_ || (origin_ && std::exchange(origin_, {}) == meta.index)) return restored({});
  applier_.abandon();
  snapshots_->read(
      [this, index = meta.index, restored = std::move(restored)](Result<ClusterState> state) mutable {
        CallOutcome outcome;
        if (!state) {
          const bool stopping =
              state.failure().status == Status::Unavailable || state.failure().status == Status::Cancelled;
          broken_ = true;
          outcome.status = state.failure().status;
          outcome.text = state.failure().text;
          restored(std::move(outcome));
          if (stopping) return;  // the store is being closed, and the snapshot is as good as it was
          fatal_("the snapshot at index " + std::to_string(index.value) +
                 " cannot be used: " + state.failure().text);
          return;
        }
        replaceState(std::move(state.value()));
        log_.info("snapshot_restored", {{"index", index}, {"nodes", current().nodes.size()}});
        restored(std::move(outcome));
      });
}

void Coordinator::replaceState(ClusterState state) {
  if (current_.exists()) retireCurrentState();
  current_ = std::move(state);
  recent_.clear();
  leaderPath_->stateReplaced();
  publish({});
}

}  // namespace clusterkit
