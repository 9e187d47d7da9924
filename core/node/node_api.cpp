#include "node/node_api.hpp"

#include <algorithm>
#include <utility>

#include "base/released_messages.hpp"
#include "cluster/quota/watch_mark.hpp"
#include "cluster/replication/serving_monitor.hpp"

namespace clusterkit {
namespace {

using facade::FailureKind;

constexpr Duration kMarkRenewalTimeout = std::chrono::seconds(5);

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

facade::Failure failureOf(const Failure& failure, const ClusterState& state) {
  const FailureKind kind = kindOf(failure.status);
  if ((kind == FailureKind::NoLeader || kind == FailureKind::Unavailable) && !state.exists())
    return {FailureKind::NotReady, released_messages::kNotInCluster};
  return {kind, failure.text};
}

// A read that takes too long has found no quorum: nothing else keeps it waiting.
facade::Failure readFailureOf(Failure failure, const ClusterState& state) {
  if (failure.status == Status::Timeout) failure.status = Status::NotLeader;
  return failureOf(failure, state);
}

facade::Answer<Outcome> answerOf(WriteResult result, const ClusterState& state) {
  switch (result.fate) {
    case WriteResult::Fate::Applied: return std::move(result.outcome);
    case WriteResult::Fate::NotDone: return failureOf({result.reason, std::move(result.text)}, state);
    case WriteResult::Fate::Unknown: break;
  }
  return facade::Failure{FailureKind::Unknown, std::move(result.text)};
}

}  // namespace

NodeApi::NodeApi(EventLoop& loop, Coordinator& coordinator, LeaderGate& gate, MetricsSink& metrics,
                 EventLines& lines, NodeId self, const facade::LocalNode& local)
    : loop_(loop),
      coordinator_(coordinator),
      gate_(gate),
      writeSeconds_(metrics.timing("clusterkit_write_seconds",
                                   "Time from a write request on this node to its response.", {})),
      readSeconds_(metrics.timing("clusterkit_linearizable_read_seconds",
                                  "Time from a linearizable read request on this node to its response.", {})),
      lines_(lines),
      self_(std::move(self)),
      local_(local) {
  coordinator_.addObserver(*this);
  // Watches and streams look again, find the node stalled, and end.
  coordinator_.serving().onStall(lifetime_.guard([this] { notifyListeners(); }));
}

void NodeApi::onChanges(const void* owner, std::function<void()> notice) {
  loop_.post(lifetime_.guard(
      [this, owner, notice = std::move(notice)]() mutable { listeners_[owner] = std::move(notice); }));
}

void NodeApi::notifyListeners() const {
  for (const auto& [owner, notice] : listeners_) notice();
}

void NodeApi::observe(Timing& timing, MonotonicTime since) {
  timing.observe(std::chrono::duration<double>(loop_.now() - since).count());
}

// Beside its real cluster, this node's consensus still works, but every result would be wrong.
std::optional<facade::Failure> NodeApi::whyNoService() const {
  if (!local_.lineage().secondCluster) return std::nullopt;
  return facade::Failure{FailureKind::NotReady, local_.node().problem};
}

void NodeApi::propose(CommandBody body, facade::WriteOptions options, facade::Callback<Outcome> done) {
  if (auto refusal = whyNoService()) return done(*std::move(refusal));
  loop_.post(
      lifetime_.guard([this, body = std::make_unique<CommandBody>(std::move(body)),
                       options = std::move(options), done = std::move(done), asked = loop_.now()]() mutable {
        coordinator_.propose(std::move(*body), {std::move(options.idempotency), std::move(options.by)},
                             options.deadline,
                             lifetime_.guard([this, done = std::move(done), asked](WriteResult result) {
                               observe(writeSeconds_, asked);
                               done(answerOf(std::move(result), coordinator_.current()));
                             }));
      }));
}

void NodeApi::readBarrier(MonotonicTime deadline, facade::Callback<LogIndex> done) {
  if (auto refusal = whyNoService()) return done(*std::move(refusal));
  loop_.post(lifetime_.guard([this, deadline, done = std::move(done), asked = loop_.now()]() mutable {
    coordinator_.readBarrier(deadline, lifetime_.guard([this, done = std::move(done),
                                                        asked](Result<LogIndex> result) {
      observe(readSeconds_, asked);
      if (result)
        done(result.value());
      else if (result.failure().status == Status::Timeout && coordinator_.storeIsFull())
        done(facade::Failure{FailureKind::NoLeader,
                             result.failure().text + "; the disk of this node is full, so try another node"});
      else
        done(readFailureOf(result.failure(), coordinator_.current()));
    }));
  }));
}

void NodeApi::ask(Duty duty, MonotonicTime deadline, facade::Callback<DutyResult> done) {
  if (auto refusal = whyNoService(); refusal && std::holds_alternative<JoinDuty>(duty))
    return done(*std::move(refusal));
  // A node that is removed sees no more of the log.
  const auto* removal = std::get_if<RemoveDuty>(&duty);
  const bool waits = removal == nullptr || removal->node != self_;
  auto answer = lifetime_.guard([this, deadline, waits, renews = isRenewal(duty),
                                 done = std::move(done)](Result<DutyResult> result) mutable {
    if (!result) return done(failureOf(result.failure(), coordinator_.current()));
    const LogIndex index = waits ? result.value().index : LogIndex();
    const MonotonicTime until = renews ? std::min(deadline, loop_.now() + kRenewalApplyTimeout) : deadline;
    whenApplied(index, until, [done = std::move(done), result = std::move(result)]() mutable {
      done(std::move(result.value()));
    });
  });
  loop_.post(lifetime_.guard(
      [this, duty = std::make_unique<Duty>(std::move(duty)), deadline, answer = std::move(answer)]() mutable {
        gate_.ask(std::move(*duty), deadline, std::move(answer));
      }));
}

void NodeApi::whenApplied(LogIndex index, MonotonicTime deadline, Task ready) {
  // The log does not get to a full disk.
  if (coordinator_.current().appliedIndex >= index || coordinator_.storeIsFull()) return ready();
  const auto waiting = waiting_.emplace(index, std::move(ready));
  waiting->second.deadline.emplace(loop_, [this, waiting] { release(waiting); }).startAt(deadline);
}

void NodeApi::release(WaitList::iterator waiting) {
  waiting->second.deadline.reset();
  waiting_.extract(waiting).mapped().ready();
}

void NodeApi::answerWaiting() {
  while (!waiting_.empty()) release(waiting_.begin());
}

// After a failure the mark is still due, so the next event causes another attempt.
void NodeApi::renewMark() {
  if (std::exchange(renewsMark_, true)) return;
  loop_.post(lifetime_.guard([this] {
    coordinator_.propose(renewWatchMark(), {}, loop_.now() + kMarkRenewalTimeout,
                         lifetime_.guard([this](const WriteResult&) { renewsMark_ = false; }));
  }));
}

void NodeApi::onState(const ClusterState& state, Events events) {
  valueHistory_.onState(state, events);
  // Compared, not taken from the events: a restored snapshot comes without them.
  const bool hasEvents = std::exchange(nextEvent_, state.nextEvent) != state.nextEvent;
  if (hasEvents && valueHistory_.needsNewMark(state)) renewMark();
  notifyListeners();
  while (!waiting_.empty() && waiting_.begin()->first <= state.appliedIndex) release(waiting_.begin());
}

}  // namespace clusterkit
