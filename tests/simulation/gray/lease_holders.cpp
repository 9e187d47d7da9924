#include "simulation/gray/lease_holders.hpp"

#include <algorithm>

#include "cluster/codec/command_codec.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

constexpr Duration kHolderTtl = 15s;
constexpr Duration kRenewalTimeout = kHolderTtl / 9;
constexpr Duration kWorkerTimeout = kDefaultWorkerTtl / 10;  // It begins when the request's wait ends.
constexpr Duration kRenewalPause = 100ms;

}  // namespace

LockHolder::LockHolder(Cluster& cluster, MemberId member)
    : cluster_(cluster), member_(member), renewedAt_(cluster.scheduler().now()) {
  Coordinator& coordinator = cluster_.node(member_)->coordinator();
  coordinator.propose(CreateSession{SessionSpec{.ttl = kHolderTtl}}, {}, renewedAt_ + kRenewalTimeout,
                      [this, &coordinator](const WriteResult& result) {
                        if (result.fate != WriteResult::Fate::Applied || !result.outcome.applied()) return;
                        session_ = sessionId(coordinator.current().facts->seed, result.outcome.index);
                        acquire();
                        renewAt(renewedAt_ + kHolderTtl / 3);
                      });
}

void LockHolder::acquire() {
  if (stopped_) return;
  Command command;
  command.body = AcquireLock{"lock-" + text(member_.value), "", session_};
  cluster_.node(member_)->gate().ask(
      AcquireLockDuty{encodeCommand(command)}, cluster_.scheduler().now() + kRenewalTimeout,
      [this](const Result<DutyResult>& result) {
        acquired_ = result && result.value().outcomeCode == static_cast<std::uint32_t>(OutcomeCode::Applied);
        if (!acquired_) cluster_.scheduler().after(kRenewalPause, [this] { acquire(); });
      });
}

// The holder gives up after two thirds of the TTL, so that it has the last third to stop.
bool LockHolder::holds() const {
  return acquired_ && cluster_.scheduler().now() < renewedAt_ + kHolderTtl * 2 / 3;
}

void LockHolder::renewAt(MonotonicTime when) {
  renewalBegan_ = std::max(when, cluster_.scheduler().now());
  cluster_.scheduler().at(renewalBegan_, [this] { renew(); });
}

void LockHolder::renew() {
  SimNode* const node = cluster_.node(member_);
  if (stopped_ || node == nullptr || !node->isRunning() || !holds()) return;
  node->gate().ask(RenewSessionDuty{session_}, cluster_.scheduler().now() + kRenewalTimeout,
                   [this](const Result<DutyResult>& result) {
                     if (!result || !holds())
                       return cluster_.scheduler().after(kRenewalPause, [this] { renew(); });
                     renewedAt_ = renewalBegan_;
                     renewAt(renewedAt_ + kHolderTtl / 3);
                   });
}

SteadyWorker::SteadyWorker(Cluster& cluster, WorkerRoute& route, MemberId member)
    : cluster_(cluster), route_(route), member_(member), state_(kDefaultWorkerTtl / 5) {
  ask();
}

bool SteadyWorker::holds() const {
  return began_ && !interrupted_ && cluster_.scheduler().now() < state_.stopsAt();
}

void SteadyWorker::ask() {
  if (stopped_ || interrupted_) return;
  Scheduler& scheduler = cluster_.scheduler();
  const WorkerState::Request request = state_.request(scheduler.now());
  awaited_ = request.number;
  scheduler.after(request.wait + kWorkerTimeout, [this, number = request.number] {
    if (awaited_ == number) ask();
  });
  route_.renew(member_, {"group-" + text(member_.value), "worker", "1", 1, kDefaultWorkerTtl},
               LogIndex(request.version), request.wait,
               [this, request](const WorkerRoute::Reply& reply) { hear(request, reply); });
}

void SteadyWorker::hear(const WorkerState::Request& request, const WorkerRoute::Reply& reply) {
  using enum WorkerRoute::Reply::Kind;
  if (request.number != awaited_) return;
  awaited_ = 0;
  advance();
  if (reply.kind == Grants) state_.heard(request, reply.response, cluster_.scheduler().now());
  if (reply.kind == Ended) state_.ended(request);
  advance();
  cluster_.scheduler().after(reply.kind == Grants ? Duration(1ms) : kRenewalPause, [this] { ask(); });
}

void SteadyWorker::advance() {
  for (const WorkerState::Step& step : state_.advance(cluster_.scheduler().now()))
    (step.kind == WorkerState::Step::Kind::Start ? began_ : interrupted_) = true;
}

}  // namespace clusterkit::sim
