#include "cluster/replication/coordinator.hpp"

#include <utility>

#include "cluster/codec/command_codec.hpp"
#include "cluster/codec/upgrade.hpp"
#include "cluster/replication/serving_monitor.hpp"

namespace clusterkit {
namespace {

std::unique_ptr<const std::shared_ptr<const Membership>> shared(Membership membership) {
  return std::make_unique<const std::shared_ptr<const Membership>>(
      std::make_shared<const Membership>(std::move(membership)));
}

// An older node would stop at a command that names who asked. The rise to the first level has none left
// behind.
bool mayNameAsker(const ClusterState& state, const CommandBody& body) {
  return state.level >= kFirstLevel || std::holds_alternative<RaiseLevel>(body);
}

// A certificate may have a name of any length.
std::string shortened(std::string by) {
  if (by.size() <= kMaxByBytes) return by;
  std::size_t end = kMaxByBytes;
  while (end > 0 && (static_cast<unsigned char>(by[end]) & 0xc0u) == 0x80u) --end;  // whole characters
  by.resize(end);
  return by;
}

}  // namespace

Coordinator::Coordinator(EventLoop& loop, Log& log, Fatal fatal)
    : loop_(loop),
      log_(log),
      fatal_(std::move(fatal)),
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
  snapshots_ = std::make_unique<Snapshotter>(loop_, stack.store(), stack.consensus(), log_);
  serving_ = std::make_unique<ServingMonitor>(loop_, log_, *this, stack.store(), *reads_);
}

void Coordinator::stop() {
  if (serving_) serving_->stop();
  if (leaderPath_) leaderPath_->stop();
}

void Coordinator::propose(CommandBody body, CommandRequest request, MonotonicTime deadline,
                          WriteHandler handler, Route route) {
  if (auto refusal = notYet(current(), body)) {
    loop_.post([h = std::move(handler), r = *std::move(refusal)]() mutable {
      h({WriteResult::Fate::Applied, std::move(r), Status::Ok, {}});
    });
    return;
  }
  request.by = mayNameAsker(current(), body) ? shortened(std::move(request.by)) : std::string();
  leaderPath_->propose(std::move(body), std::move(request), deadline, std::move(handler), route);
}

bool Coordinator::commit(std::span<const Committed> entries) {
  if (broken_) return false;
  for (const Committed& entry : entries)
    if (!applyOne(entry)) return false;
  publish(builder_.takeEvents());
  for (const Resolved& r : resolved_) leaderPath_->applied(r.origin, r.outcome);
  resolved_.clear();
  leaderPath_->committed(entries.back().term);
  return true;
}

// A command that cannot be understood stops the node at that entry: to skip it would let the states part.
bool Coordinator::applyOne(const Committed& entry) {
  auto decoded = decodeCommand(entry.command);
  if (const auto* error = std::get_if<CommandError>(&decoded)) {
    broken_ = true;
    resolved_.clear();
    log_.error("command_not_understood", {{"index", entry.index}, {"reason", error->message}});
    fatal_("the log holds a command at index " + std::to_string(entry.index.value) +
           " that this version does not understand: " + error->message);
    return false;
  }
  const Command& command = std::get<Command>(decoded);
  Outcome outcome = builder_.apply(entry.index, entry.term, command);
  if (leaderPath_->wants(command.origin)) resolved_.push_back({command.origin, std::move(outcome)});
  return true;
}

void Coordinator::publish(std::span<const std::shared_ptr<const ClusterEvent>> events) {
  published_.publish(std::make_unique<const ClusterState>(current()));
  recent_.add(current());
  stack_->store().levelReached(current().level);
  for (ClusterObserver* observer : observers_) observer->onState(current(), events);
}

void Coordinator::role(Role role, Term term, MemberId leader) {
  auto next = std::make_unique<Membership>(*membership());
  if (leader && (leader != next->leader || term != next->term)) next->leaderSince = loop_.wall();
  next->role = role;
  next->term = term;
  next->leader = leader;
  membership_.publish(shared(std::move(*next)));
  log_.info("role", {{"role", name(role)}, {"term", term}, {"leader", current().nodeIdOf(leader)}});
  leaderPath_->roleChanged(role, term, leader);
  serving_->roleChanged();
  for (ClusterObserver* observer : observers_) observer->onRole(role, term, leader);
}

void Coordinator::members(std::span<const Member> members, LogIndex index) {
  auto next = std::make_unique<Membership>(*membership());
  next->members.assign(members.begin(), members.end());
  next->configIndex = index;
  membership_.publish(shared(std::move(*next)));
  for (ClusterObserver* observer : observers_) observer->onMembers(members, index);
}

// A batch that broke off has moved the state to where no snapshot may say it is.
void Coordinator::snapshot(const SnapshotMeta& meta) {
  if (!broken_) snapshots_->write(meta, current());
}

void Coordinator::restore(const SnapshotMeta& meta, Restored restored) {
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
        builder_ = StateBuilder(std::move(state.value()));
        recent_.clear();
        leaderPath_->stateReplaced();
        publish({});
        log_.info("snapshot_restored", {{"index", index}, {"nodes", current().nodes.size()}});
        restored(std::move(outcome));
      });
}

}  // namespace clusterkit
