#include "simulation/moves/client_kit.hpp"

#include "cluster/codec/event_codec.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

constexpr Duration kKitRetry = 100ms, kEventWait = 2s, kKitAdmissionTimeout = 4s;

MemberId memberOfNode(const NodeId& id) { return MemberId(std::stoull(id.substr(id.find('-') + 1))); }

}  // namespace

ClientKit::ClientKit(Process& process, std::string program, Hooks hooks)
    : process_(process),
      program_(std::move(program)),
      run_(text(process.world.dice.next())),
      self_(nodeSpecOf(process.machine.member, 0).id),
      hooks_(std::move(hooks)),
      calls_({[this](PartitionId partition, MemberId source, Respond<bool> done) {
                hooks_.copy(partition, {source}, std::move(done));
              },
              hooks_.drop, [this] { reporter_.update(); }}),
      map_(process, [this] { onMap(); }),
      reporter_(
          process, [this] { return report(); },
          [this](const ProgramReport& sent, const ProgramGrant& grant) {
            hooks_.onRoles();
            if (sent.calls) calls_.apply(*sent.calls, grant.calls);
          }),
      eventSource_(process),
      failures_(self_) {}

void ClientKit::onMap() {
  hooks_.onRoles();
  const LogIndex topology = map_.known()->topologyIndex;
  if (hooks_.drop && std::exchange(reportedTopology_, topology) != topology) reporter_.update();
}

void ClientKit::start() {
  const auto handler = [](ProgramHost& host, Respond<SharedState> respond) {
    host.pollEvents({}, {}, std::move(respond));
  };
  const auto done = [this](const std::optional<SharedState>& state) {
    if (isStopped_) return;
    if (!state) return void(process_.loop.timerAfter(kKitRetry, [this] { start(); }));
    history_ = *state;
    handled_ = EventSeq(history_->nextEvent.value - 1);
    map_.begin();
    map_.atLeast(history_->appliedIndex, [this] {
      if (isStopped_) return;
      isStarted_ = true;
      oweOwnPartitions();
      reporter_.begin();
      if (!hooks_.drop) awaitAdmission(process_.loop.now() + kKitAdmissionTimeout);
    });
  };
  process_.askNode<SharedState>(process_.machine.member, kEventWait, handler, done);
}

void ClientKit::awaitAdmission(MonotonicTime deadline) {
  if (!isAdmitted() && process_.loop.now() < deadline)
    return void(process_.loop.timerAfter(kKitRetry / 4, [this, deadline] { awaitAdmission(deadline); }));
  oweOwnPartitions();
  next();
}

void ClientKit::stop(const std::function<void()>& done) {
  isStopped_ = true;
  reporter_.signOff(done);
}

bool ClientKit::isPrimary(PartitionId partition) const {
  return isAdmitted() && map_.holdsLease() && reporter_.letsLead(map_.version()) &&
         map_.known()->partitions->primaryOf(partition) == process_.machine.member;
}

bool ClientKit::isReplica(PartitionId partition) const {
  return isAdmitted() &&
         std::ranges::count(map_.known()->partitions->replicasOf(partition), process_.machine.member) > 0;
}

Owners ClientKit::ownersOf(PartitionId partition) const {
  if (!isStarted_) return {};
  const PartitionMap& map = *map_.known()->partitions;
  if (map.owns(process_.machine.member, partition) && !isPrimary(partition) && !isReplica(partition))
    return {};
  return {map.ownersOf(partition).begin(), map.ownersOf(partition).end()};
}

ProgramReport ClientKit::report() const {
  if (hooks_.drop)
    return {.program = program_, .run = run_, .handled = kAllEvents, .calls = calls_.report(map_.version())};
  return {program_, run_, handled_, owed_.size(), failures_.list(), missed_};
}

void ClientKit::oweOwnPartitions() {
  const std::vector<PartitionId> owned = map_.known()->partitions->ownedBy(process_.machine.member);
  owed_.assign(owned.begin(), owned.end());
}

// Does one step, and arranges for the next.
void ClientKit::next() {
  if (isStopped_) return;
  reporter_.update();
  if (!owed_.empty()) {
    PartitionChange change{owed_.front(), {}, self_, ChangeReason::Rejoin, {}, {}, {}};
    const ClusterState& map = *map_.known();
    for (const MemberId owner : map.partitions->ownersOf(change.partition))
      if (map.isLiveMember(owner)) change.copyFromNodes.emplace_back(map.nodeIdOf(owner));
    return callHook(change, [this] { owed_.pop_front(); });
  }
  const EventSeq seq(handled_.value + 1);
  if (seq >= history_->nextEvent) return fetchEvents();
  if (const auto event = findEvent(*history_, seq))
    return map_.atLeast(event->index, [this, event] { deliver(*event); });
  map_.atLeast(history_->appliedIndex, [this] {
    missed_ = handled_ = EventSeq(history_->oldestEvent().value - 1);
    process_.world.say(process_.machine.member, "program_gap", text(missed_.value));
    oweOwnPartitions();
    next();
  });
}

void ClientKit::fetchEvents() {
  const auto handler = [after = handled_](ProgramHost& host, Respond<SharedState> respond) {
    host.pollEvents(after, kEventWait, std::move(respond));
  };
  const auto done = [this](const std::optional<SharedState>& state) {
    if (state) history_ = *state;
    const bool isBehind = !state || history_->appliedIndex < map_.known()->topologyIndex;
    isBehind ? eventSource_.failed() : eventSource_.succeeded();
    process_.loop.timerAfter(state ? Duration() : kKitRetry, [this] { next(); });
  };
  process_.askNode<SharedState>(eventSource_.node(), kEventWait + kKitRetry, handler, done);
}

void ClientKit::deliver(const ClusterEvent& event) {
  if (isStopped_) return;
  const auto finish = [this, seq = event.seq] { handled_ = seq; };
  if (const auto* change = std::get_if<PartitionChange>(&event.body)) return callHook(*change, finish);
  if (const auto* released = std::get_if<PartitionReleased>(&event.body); released && released->node == self_)
    hooks_.release(released->partition);
  finish();
  process_.loop.post([this] { next(); });
}

void ClientKit::callHook(const PartitionChange& change, const std::function<void()>& then) {
  Owners sources;
  for (const NodeId& source : change.copyFromNodes)
    if (change.copyToNode == self_ && source != self_) sources.push_back(memberOfNode(source));
  hooks_.copy(change.partition, std::move(sources), [this, change, then, map = map_.known()](bool succeeded) {
    succeeded ? failures_.onSuccess(change, *map) : failures_.onFailure(change, "the fetch has failed");
    then();
    process_.loop.post([this] { next(); });
  });
}

}  // namespace clusterkit::sim
