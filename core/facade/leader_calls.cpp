#include "facade/leader_calls.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "cluster/codec/command_codec.hpp"

namespace clusterkit::facade {
namespace {

// Returns a callback that passes a failure to `done` unchanged, and a result through `convert`.
template <class T, class Convert>
Callback<DutyResult> converted(Callback<T> done, Convert convert) {
  return [done = std::move(done), convert = std::move(convert)](Answer<DutyResult> response) {
    if (!response) return done(std::move(response.failure()));
    done(convert(std::move(response.value())));
  };
}

// Returns the outcome of the command that the leader committed for a request.
Answer<Outcome> outcomeOf(const DutyResult& result) {
  const auto code = static_cast<OutcomeCode>(std::min(result.outcomeCode, 255u));
  if (toString(code).empty())
    return Failure{FailureKind::Unknown, "the leader responded with outcome " +
                                             std::to_string(result.outcomeCode) +
                                             ", which this version does not know"};
  return Outcome{code, result.index, result.outcomeVersion, result.outcomeMessage};
}

template <class AnyDuty>
void askForOutcome(const Cluster& cluster, AnyDuty duty, WriteOptions options, Callback<Outcome> done) {
  duty.by = std::move(options.by);
  if (options.idempotency) {
    duty.idempotencyKey = options.idempotency->key;
    duty.knownIndex = options.idempotency->knownIndex;
  }
  cluster.leader.ask(std::move(duty), options.deadline, converted(std::move(done), outcomeOf));
}

// Another holder may have the same lock or partition, in the real cluster or from the lost part of the log.
std::optional<Failure> whyNoGrants(const Cluster& cluster) {
  const Lineage lineage = cluster.local.lineage();
  if (lineage.secondCluster) return Failure{FailureKind::NotReady, cluster.local.node().problem};
  if (lineage.oldCopy != 0) return Failure{FailureKind::NotReady, kOldCopyAdvice};
  return std::nullopt;
}

template <class T, class Convert>
void askForLocks(const Cluster& cluster, CommandBody body, AcquireLockDuty duty, WriteOptions options,
                 Callback<T> done, Convert convert) {
  if (auto refusal = whyNoGrants(cluster)) return done(*std::move(refusal));
  if (cluster.local.lineage().doubtsSeeds && cluster.reader.state()->nodes.size() == 1)
    return done(Failure{FailureKind::NotReady, kDoubtsSeeds});
  Command command;
  command.idempotency = std::move(options.idempotency);
  command.by = std::move(options.by);
  command.body = std::move(body);
  duty.command = encodeCommand(command);
  cluster.leader.ask(std::move(duty), options.deadline, converted(std::move(done), std::move(convert)));
}

}  // namespace

void acquireLocks(const Cluster& cluster, CommandBody body, WriteOptions options, Callback<Outcome> done) {
  askForLocks(cluster, std::move(body), {}, std::move(options), std::move(done), outcomeOf);
}

void acquireInTurn(const Cluster& cluster, AcquireLock lock, std::uint64_t waiter, Duration wait,
                   WriteOptions options, Callback<LockTurn> done) {
  const auto turnOf = [](const DutyResult& result) -> Answer<LockTurn> {
    Answer<Outcome> outcome = outcomeOf(result);
    if (!outcome) return std::move(outcome.failure());
    return LockTurn{std::move(outcome.value()), result.queuedIn};
  };
  askForLocks(cluster, std::move(lock), {{}, waiter, wait}, std::move(options), std::move(done), turnOf);
}

void abandonLock(const Cluster& cluster, AbandonLockDuty duty, MonotonicTime deadline) {
  cluster.leader.ask(std::move(duty), deadline, [](const Answer<DutyResult>&) {});
}

void renewSession(const Cluster& cluster, std::string session, MonotonicTime deadline,
                  Callback<LogIndex> done) {
  if (auto refusal = whyNoGrants(cluster)) return done(*std::move(refusal));
  cluster.leader.ask(RenewSessionDuty{std::move(session)}, deadline,
                     converted(std::move(done), [](const DutyResult& result) { return result.index; }));
}

void renewWorker(const Cluster& cluster, RenewWorkerDuty duty, MonotonicTime deadline,
                 Callback<Outcome> done) {
  // No other node could renew the lease, so the worker is told to stop at once.
  if (cluster.local.lineage().oldCopy != 0)
    return done(Outcome{OutcomeCode::WorkerEnded, {}, 0, kOldCopyAdvice});
  if (auto failure = whyNoGrants(cluster)) return done(*std::move(failure));
  cluster.leader.ask(std::move(duty), deadline, converted(std::move(done), outcomeOf));
}

void groupLoads(const Cluster& cluster, std::string group, MonotonicTime deadline,
                Callback<std::vector<PartitionLoad>> done) {
  cluster.leader.ask(GroupLoadsDuty{std::move(group)}, deadline,
                     converted(std::move(done), [](DutyResult result) { return std::move(result.loads); }));
}

void join(const Cluster& cluster, JoinRequest request, MonotonicTime deadline, Callback<JoinAccepted> done) {
  const auto accepted = [&cluster, id = request.node.id](const DutyResult& result) {
    const auto nodes = static_cast<std::uint32_t>(cluster.reader.state()->nodes.size());
    return JoinAccepted{id, result.cluster, nodes, result.index};
  };
  Command command;
  command.origin = {cluster.local.node().member, 0, 1};  // The leader proposes it as its own.
  command.body = AddNode{std::move(request.node), {}};
  cluster.leader.ask(JoinDuty{std::move(request.claims), encodeCommand(command), std::move(request.by)},
                     deadline, converted(std::move(done), accepted));
}

void removeNode(const Cluster& cluster, NodeId node, RemoveNode::Consent consent, WriteOptions options,
                Callback<Outcome> done) {
  askForOutcome(cluster, RemoveDuty{std::move(node), consent, {}, {}}, std::move(options), std::move(done));
}

// A transfer does not go through the log, so a command is proposed afterwards to record who requested it.
void transferLeadership(const Cluster& cluster, std::optional<NodeId> to, WriteOptions options,
                        Callback<MemberId> done) {
  const MonotonicTime deadline = options.deadline;
  auto record = [&cluster, options = std::move(options),
                 done = std::move(done)](const Answer<DutyResult>& response) {
    if (!response) return done(response.failure());
    const MemberId leader = response.value().leader;
    // The transfer has succeeded even if this command, and with it the event, is lost.
    cluster.proposer.propose(TransferLeadership{leader}, options,
                             [leader, done](const Answer<Outcome>&) { done(leader); });
  };
  cluster.leader.ask(TransferDuty{std::move(to).value_or("")}, deadline, std::move(record));
}

void checkStop(const Cluster& cluster, NodeId node, MonotonicTime deadline, Callback<StopVerdict> done) {
  cluster.leader.ask(
      StopCheckDuty{std::move(node)}, deadline, [done = std::move(done)](Answer<DutyResult> response) {
        if (response)
          return done(response.value().stop.value_or(StopVerdict::notNow("the leader gave no verdict")));
        const Failure& failure = response.failure();
        if (failure.kind == FailureKind::NotFound) return done(failure);
        done(StopVerdict::notNow("no leader has responded: " + failure.message));
      });
}

void finishUpgrade(const Cluster& cluster, WriteOptions options, Callback<Outcome> done) {
  cluster.leader.ask(FinishUpgradeDuty{std::move(options.by)}, options.deadline,
                     converted(std::move(done), outcomeOf));
}

void previewRebalance(const Cluster& cluster, MonotonicTime deadline, Callback<DutyResult> done) {
  cluster.leader.ask(PreviewDuty(), deadline, std::move(done));
}

RebalancePlan planIn(DutyResult result) {
  if (const std::string bytes = std::exchange(result.encoded, {});
      !bytes.empty() && !fields::decode(bytes, result))
    throw std::runtime_error("the leader's plan cannot be read");
  return {std::move(result.moves)};
}

void startRebalance(const Cluster& cluster, WriteOptions options, Callback<Outcome> done) {
  askForOutcome(cluster, RebalanceDuty(), std::move(options), std::move(done));
}

}  // namespace clusterkit::facade
