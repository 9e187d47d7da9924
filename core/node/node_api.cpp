#include "node/node_api.hpp"

#include <algorithm>
#include <utility>

#include "cluster/codec/command_codec.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using http::FailureKind;

constexpr Duration kCatchUpLimit = 5s;  // of one try
constexpr Duration kLongPause = 1s;
constexpr Duration kLongCommit = 3s;
constexpr Duration kRefresh = 200ms;
constexpr Duration kRefreshSlack = 100ms;  // the heartbeats of consensus turn the loop more often than that

FailureKind kindOf(Status status) {
  switch (status) {
    // After all tries: nobody was found who leads.
    case Status::NotLeader: return FailureKind::NoLeader;
    case Status::Cancelled: return FailureKind::NotLeader;
    case Status::Again:
    case Status::Retry:
    case Status::Unavailable: return FailureKind::Unavailable;
    case Status::NoSpace: return FailureKind::NoSpace;
    case Status::Conflict:
    case Status::Denied: return FailureKind::Refused;
    case Status::Stale: return FailureKind::Removed;
    case Status::NotFound: return FailureKind::NotFound;
    case Status::Invalid: return FailureKind::Invalid;
    case Status::Unsupported: return FailureKind::Unsupported;
    case Status::Timeout: return FailureKind::TimedOut;
    case Status::Unknown: return FailureKind::Unknown;
    default: return FailureKind::Internal;
  }
}

http::Failure failureOf(const Failure& failure, const ClusterState& state) {
  const FailureKind kind = kindOf(failure.status);
  if ((kind == FailureKind::NoLeader || kind == FailureKind::Unavailable) && !state.exists())
    return {FailureKind::NotReady, "this node is not yet part of a cluster"};
  return {kind, failure.text};
}

// A read that takes too long has found no quorum: nothing else keeps it waiting.
http::Failure readFailureOf(Failure failure, const ClusterState& state) {
  if (failure.status == Status::Timeout) failure.status = Status::NotLeader;
  return failureOf(failure, state);
}

http::Answer<Outcome> answerOf(WriteResult result, const ClusterState& state) {
  switch (result.fate) {
    case WriteResult::Fate::Applied: return std::move(result.outcome);
    case WriteResult::Fate::NotDone: return failureOf({result.reason, std::move(result.text)}, state);
    case WriteResult::Fate::Unknown: break;
  }
  return http::Failure{FailureKind::Unknown, std::move(result.text)};
}

http::Answer<Outcome> outcomeOf(const DutyResult& result) {
  const auto code = static_cast<OutcomeCode>(std::min(result.outcomeCode, 255u));
  if (toString(code).empty())
    return http::Failure{FailureKind::Unknown, "the leader answered with outcome " +
                                                   std::to_string(result.outcomeCode) +
                                                   ", which this version does not know"};
  return Outcome{code, result.index, result.outcomeVersion, result.outcomeMessage};
}

template <class AnyDuty>
void setRequest(AnyDuty& duty, const http::WriteOptions& options) {
  duty.by = options.by;
  if (!options.idempotency) return;
  duty.idempotencyKey = options.idempotency->key;
  duty.knownIndex = options.idempotency->knownIndex;
}

http::ConsensusRole roleOf(Role role) {
  switch (role) {
    case Role::Follower: return http::ConsensusRole::Follower;
    case Role::Candidate: return http::ConsensusRole::Candidate;
    case Role::Leader: return http::ConsensusRole::Leader;
    case Role::Learner: return http::ConsensusRole::Learner;
    case Role::Removed: return http::ConsensusRole::Removed;
  }
  return http::ConsensusRole::Follower;
}

}  // namespace

NodeApi::NodeApi(EventLoop& loop, Coordinator& coordinator, LeaderGate& gate, MetricsRegistry& metrics,
                 EventLines& lines, Self self)
    : loop_(loop),
      coordinator_(coordinator),
      gate_(gate),
      metrics_(metrics),
      writeSeconds_(
          metrics.timing("clusterkit_write_seconds", "From a write at this node to its answer.", {})),
      readSeconds_(metrics.timing("clusterkit_linearizable_read_seconds",
                                  "From a linearizable read at this node to its answer.", {})),
      lines_(lines),
      self_(std::move(self)),
      startedAt_(loop.now()),
      status_(std::make_unique<const ConsensusStatus>()),
      exposure_(std::make_unique<const Exposure>()),
      notices_(std::make_unique<const Notices>()) {
  coordinator_.addObserver(*this);
}

NodeApi::~NodeApi() {
  if (refreshing_) loop_.cancel(refreshing_);
}

void NodeApi::watchConsensus() {
  consensusRuns_ = true;
  refresh();
  lookedAt_ = loop_.now();
  catchUp();
  refreshLater();
}

void NodeApi::stop() {
  consensusRuns_ = false;
  for (auto& [index, waiting] : std::exchange(waiting_, {})) waiting.ready();
}

void NodeApi::endConsensus(const std::string& problem) {
  notice([&](Notices& notices) { notices.problem = problem; });
  ended_ = true;
  stop();
}

void NodeApi::notice(const std::function<void(Notices&)>& change) {
  if (ended_) return;
  change(present_);
  notices_.publish(std::make_unique<const Notices>(present_));
}

void NodeApi::seenBy(const std::string& asker) {
  loop_.post([this, alive = lifetime_.watch(), asker] {
    if (!alive.expired() && seen_) seen_(asker);
  });
}

void NodeApi::refresh() {
  storeFull_ = coordinator_.storeIsFull();
  clockAhead_ = coordinator_.clock().ahead({loop_.now(), loop_.wall()});
  Result<ConsensusStatus> status = coordinator_.consensus().status();
  if (!status) return;
  // Asked while a batch is handed over, the consensus has not heard yet that it is applied.
  status.value().appliedIndex = std::max(status.value().appliedIndex, coordinator_.current().appliedIndex);
  watchCommits(status.value());
  status_.publish(std::make_unique<const ConsensusStatus>(std::move(status.value())));
}

void NodeApi::watchCommits(const ConsensusStatus& status) {
  const bool waits = status.role == Role::Leader && status.lastIndex > status.commitIndex;
  if (!waits || status.commitIndex != std::exchange(committed_, status.commitIndex))
    waitsSince_ = loop_.now();
  commitsWait_ = loop_.now() - waitsSince_ > kLongCommit;
}

// One linearizable read: after it this node has applied all that was acknowledged before.
void NodeApi::catchUp() {
  if (caughtUp_ || catchingUp_ || !coordinator_.membership()->leader) return;
  catchingUp_ = true;
  coordinator_.readBarrier(loop_.now() + kCatchUpLimit,
                           [this, alive = lifetime_.watch()](const Result<LogIndex>& result) {
                             if (alive.expired()) return;
                             catchingUp_ = false;
                             caughtUp_ = result.ok();
                           });
}

void NodeApi::refreshLater() {
  refreshing_ = loop_.patientTimerAt(loop_.now() + kRefresh, kRefreshSlack, [this] {
    refreshing_ = {};
    if (!consensusRuns_) return;
    refresh();
    // After a pause of this process the others are ahead, though it may never have noticed that it lost the leader.
    if (loop_.now() - std::exchange(lookedAt_, loop_.now()) > kLongPause) caughtUp_ = false;
    catchUp();
    const MonotonicTime now = loop_.now();
    for (auto it = waiting_.begin(); it != waiting_.end();) {
      const auto present = it++;
      if (now < present->second.deadline) continue;
      Task ready = std::move(present->second.ready);
      waiting_.erase(present);
      ready();
    }
    refreshLater();
  });
}

http::NodeView NodeApi::node() const {
  http::NodeView view;
  view.id = self_.id;
  const auto state = coordinator_.state();
  const NodeRecord* record = state->findNode(self_.member);
  view.name = record != nullptr ? record->spec.name : self_.name;  // a reload may have changed it
  view.member = self_.member;
  view.httpAddress = self_.httpAddress;
  view.uptime = std::chrono::duration_cast<std::chrono::milliseconds>(loop_.now() - startedAt_);
  const auto notices = notices_.read();
  view.problem = notices->problem;
  Exposure exposure = *exposure_.read();
  exposure.closed = state->accessClosed;
  view.exposure = exposure.advice();
  view.warnings = notices->warnings;
  view.founder = notices->founder;
  view.waitsFor = notices->waitsFor;
  view.news = notices->news;
  view.clockAhead = clockAhead_;
  view.transportAddress = self_.peer.endpoint;
  view.transportKey = self_.peer.publicKey;
  view.boot = self_.boot;
  view.previousBoot = self_.previousBoot;
  view.storeFull = storeFull_;
  view.caughtUp = caughtUp_;
  view.commitsWait = commitsWait_;
  const auto status = status_.read();
  view.wallTime = loop_.wall();
  if (status->contactAt)
    view.lastSync = view.wallTime - (loop_.now() - *status->contactAt);
  else if (state->exists())
    view.lastSync = state->lastStamp;
  if (!consensusRuns_) return view;
  view.role = roleOf(status->role);
  view.term = status->term;
  view.lastTerm = Term(status->lastTerm);
  view.firstIndex = status->firstIndex;
  view.lastIndex = status->lastIndex;
  view.durableIndex = status->durableIndex;
  view.commitIndex = status->commitIndex;
  view.appliedIndex = status->appliedIndex;
  view.snapshotIndex = status->snapshotIndex;
  return view;
}

std::optional<http::DiskRoom> NodeApi::disk() const {
  std::error_code fault;
  const std::filesystem::space_info space = std::filesystem::space(self_.dataDir, fault);
  if (fault) return std::nullopt;
  return http::DiskRoom{space.available, space.capacity};
}

void NodeApi::onEvents(std::function<void()> notice) {
  loop_.post([this, alive = lifetime_.watch(), notice = std::move(notice)]() mutable {
    if (!alive.expired()) eventNotice_ = std::move(notice);
  });
}

void NodeApi::onChanges(std::function<void()> notice) {
  loop_.post([this, alive = lifetime_.watch(), notice = std::move(notice)]() mutable {
    if (!alive.expired()) changeNotice_ = std::move(notice);
  });
}

void NodeApi::observe(Timing& timing, MonotonicTime since) {
  timing.observe(std::chrono::duration<double>(loop_.now() - since).count());
}

void NodeApi::propose(CommandBody body, http::WriteOptions options, http::Callback<Outcome> done) {
  loop_.post([this, alive = lifetime_.watch(), body = std::make_unique<CommandBody>(std::move(body)),
              options = std::move(options), done = std::move(done), asked = loop_.now()]() mutable {
    if (alive.expired()) return;
    coordinator_.propose(std::move(*body), {std::move(options.idempotency), std::move(options.by)},
                         options.deadline, [this, alive, done = std::move(done), asked](WriteResult result) {
                           if (alive.expired()) return;
                           observe(writeSeconds_, asked);
                           done(answerOf(std::move(result), coordinator_.current()));
                         });
  });
}

void NodeApi::readBarrier(MonotonicTime deadline, http::Callback<LogIndex> done) {
  loop_.post([this, alive = lifetime_.watch(), deadline, done = std::move(done),
              asked = loop_.now()]() mutable {
    if (alive.expired()) return;
    coordinator_.readBarrier(deadline, [this, alive, done = std::move(done), asked](Result<LogIndex> result) {
      if (alive.expired()) return;
      observe(readSeconds_, asked);
      if (result)
        done(result.value());
      else
        done(readFailureOf(result.failure(), coordinator_.current()));
    });
  });
}

void NodeApi::ask(Duty duty, MonotonicTime deadline, DutyDone done, Wait wait) {
  loop_.post([this, alive = lifetime_.watch(), duty = std::make_unique<Duty>(std::move(duty)), deadline,
              done = std::move(done), wait]() mutable {
    if (alive.expired()) return;
    gate_.ask(std::move(*duty), deadline,
              [this, alive, deadline, done = std::move(done), wait](Result<DutyResult> result) mutable {
                const bool waits = result && wait == Wait::UntilApplied;
                const LogIndex index(waits ? result.value().index.value : 0);
                if (alive.expired()) return;
                whenApplied(index, deadline, [done = std::move(done), result = std::move(result)]() mutable {
                  done(std::move(result));
                });
              });
  });
}

NodeApi::DutyDone NodeApi::answerWith(http::Callback<Outcome> done) {
  return [this, done = std::move(done)](const Result<DutyResult>& result) {
    if (result)
      done(outcomeOf(result.value()));
    else
      done(failureOf(result.failure(), coordinator_.current()));
  };
}

void NodeApi::whenApplied(LogIndex index, MonotonicTime deadline, Task ready) {
  // The log does not get to a full disk.
  if (coordinator_.current().appliedIndex >= index || coordinator_.storeIsFull())
    ready();
  else
    waiting_.emplace(index, Waiting{deadline, std::move(ready)});
}

void NodeApi::acquireLocks(CommandBody wish, http::WriteOptions options, http::Callback<Outcome> done) {
  Command command;
  command.idempotency = std::move(options.idempotency);
  command.by = std::move(options.by);
  command.body = std::move(wish);
  ask(AcquireLockDuty{encodeCommand(command)}, options.deadline, answerWith(std::move(done)));
}

void NodeApi::renewSession(std::string session, MonotonicTime deadline, http::Callback<LogIndex> done) {
  ask(RenewSessionDuty{std::move(session)}, deadline,
      [this, done = std::move(done)](const Result<DutyResult>& result) {
        if (result)
          done(result.value().index);
        else
          done(failureOf(result.failure(), coordinator_.current()));
      });
}

void NodeApi::join(http::JoinRequest request, MonotonicTime deadline,
                   http::Callback<http::JoinAccepted> done) {
  Command command;
  command.origin = {self_.member, 0, 1};  // the leader proposes it as its own
  const NodeId id = request.node.id;
  command.body = AddNode{std::move(request.node), {}};
  JoinDuty duty{std::move(request.claims), encodeCommand(command), std::move(request.by)};
  ask(std::move(duty), deadline, [this, id, done = std::move(done)](Result<DutyResult> result) {
    if (!result) return done(failureOf(result.failure(), coordinator_.current()));
    const ClusterState& state = coordinator_.current();
    done(http::JoinAccepted{id, result.value().cluster, static_cast<std::uint32_t>(state.nodes.size()),
                            result.value().index});
  });
}

void NodeApi::removeNode(NodeId node, RemoveNode::Consent consent, http::WriteOptions options,
                         http::Callback<Outcome> done) {
  const Wait wait = node == self_.id ? Wait::NotAtAll : Wait::UntilApplied;
  RemoveDuty duty{std::move(node), consent, {}, {}};
  setRequest(duty, options);
  ask(std::move(duty), options.deadline, answerWith(std::move(done)), wait);
}

// No command makes a node the leader, so a command after it says that somebody wanted it.
void NodeApi::transferLeadership(std::optional<NodeId> to, http::WriteOptions options,
                                 http::Callback<MemberId> done) {
  const auto answer = [this, options, done = std::move(done)](Result<DutyResult> result) {
    if (!result) return done(failureOf(result.failure(), coordinator_.current()));
    const MemberId leader = result.value().leader;
    if (coordinator_.current().level < TransferLeadership::since) return done(leader);
    // Leadership was handed over, whether the events tell of it or not.
    propose(TransferLeadership{leader}, options,
            [leader, done](const http::Answer<Outcome>&) { done(leader); });
  };
  ask(TransferDuty{to.value_or("")}, options.deadline, answer);
}

void NodeApi::finishUpgrade(http::WriteOptions options, http::Callback<Outcome> done) {
  ask(FinishUpgradeDuty{std::move(options.by)}, options.deadline,
      [this, done = std::move(done)](Result<DutyResult> result) {
        if (result)
          done(outcomeOf(result.value()));
        else if (result.failure().status == Status::Unsupported)
          done(http::Failure{FailureKind::Refused, "the leader runs an older version: upgrade it first"});
        else
          done(failureOf(result.failure(), coordinator_.current()));
      });
}

void NodeApi::previewRebalance(MonotonicTime deadline, http::Callback<RebalancePlan> done) {
  ask(PreviewDuty(), deadline, [this, done = std::move(done)](Result<DutyResult> result) {
    if (!result) return done(failureOf(result.failure(), coordinator_.current()));
    RebalancePlan plan;
    plan.moves = std::move(result.value().moves);
    done(std::move(plan));
  });
}

void NodeApi::startRebalance(http::WriteOptions options, http::Callback<Outcome> done) {
  RebalanceDuty duty;
  setRequest(duty, options);
  ask(std::move(duty), options.deadline, answerWith(std::move(done)));
}

void NodeApi::onState(const ClusterState& state, Events) {
  if (consensusRuns_) refresh();
  // Compared, not taken from the events: a restored snapshot comes without them.
  if (std::exchange(noticedEvent_, state.nextEvent) != state.nextEvent && eventNotice_) eventNotice_();
  if (changeNotice_) changeNotice_();
  while (!waiting_.empty() && waiting_.begin()->first <= state.appliedIndex) {
    Task ready = std::move(waiting_.begin()->second.ready);
    waiting_.erase(waiting_.begin());
    ready();
  }
}

void NodeApi::onRole(Role, Term, MemberId leader) {
  if (!leader) caughtUp_ = false;
  if (!consensusRuns_) return;
  refresh();
  catchUp();
}

}  // namespace clusterkit
