#include "simulation/groups/worker_route.hpp"

#include <algorithm>
#include <utility>

#include "cluster/apply/groups/worker_report.hpp"

namespace clusterkit::sim {
namespace {

constexpr Duration kRouteLimit = std::chrono::seconds(3);

WorkerState::Response grantsOf(const ClusterState& state, const WorkerRecord& worker) {
  WorkerState::Response response{worker.version.value, worker.ttl, {}};
  state.forEachPartitionOf(worker, [&response](const GroupPartition& one) {
    if (one.isGranted())
      response.grants.push_back({one.name, one.epoch.value, one.state == GrantState::Releasing});
  });
  return response;
}

}  // namespace

SimNode* WorkerRoute::serving(MemberId member) {
  SimNode* const node = cluster_.node(member);
  return node != nullptr && node->isRunning() && node->coordinator().current().exists() ? node : nullptr;
}

// On the node's loop, so that a frozen node does nothing.
void WorkerRoute::renew(MemberId member, ReportWorker report, LogIndex version, Duration wait,
                        Respond respond) {
  SimNode* const node = serving(member);
  if (node == nullptr) return respond({});
  auto call =
      std::make_shared<Call>(Call{node->boot(), std::move(report), version, wait, std::move(respond)});
  node->loop().post([this, node, call = std::move(call)] { ask(*node, call); });
}

void WorkerRoute::propose(MemberId member, CommandBody body, std::function<void(const Outcome&)> decided) {
  SimNode* const node = serving(member);
  if (node == nullptr) return;
  auto done = [node, decided = std::move(decided)](const WriteResult& result) {
    if (decided && node->power().isOn() && result.fate == WriteResult::Fate::Applied) decided(result.outcome);
  };
  node->loop().post([node, body = std::make_unique<CommandBody>(std::move(body)), done = std::move(done)] {
    node->coordinator().propose(std::move(*body), {}, node->loop().now() + kRouteLimit, done);
  });
}

void WorkerRoute::ask(SimNode& node, const SharedCall& call) {
  call->came = node.loop().now();
  node.gate().ask(
      RenewWorkerDuty{call->report, {}, {}, call->version.value}, call->came + kRouteLimit,
      [this, &node, call, invoked = cluster_.oracle().leases.tick()](const Result<DutyResult>& result) {
        if (!node.power().isOn()) return;
        cluster_.oracle().leases.workerRenewed(invoked, call->report, result);
        if (!result) return finish(*call, {});
        call->result = result.value();
        std::vector<SharedCall>& waiting = waiting_[node.member()];
        std::erase_if(waiting, [&node](const SharedCall& one) {
          return one->stage == Call::Stage::Done || one->boot != node.boot();
        });
        waiting.push_back(call);
        enter(node, call, Call::Stage::Applying,
              std::min(call->came + kRouteLimit, node.loop().now() + kRenewalApplyTimeout));
      });
}

void WorkerRoute::enter(SimNode& node, const SharedCall& call, Call::Stage stage, MonotonicTime until) {
  call->stage = stage;
  call->until = until;
  look(node, call);
  if (call->stage == stage) node.loop().timerAt(until, [this, &node, call] { look(node, call); });
}

void WorkerRoute::onState(MemberId member) {
  SimNode* const node = cluster_.node(member);
  if (node == nullptr) return;
  for (const SharedCall& call : waiting_[member])
    if (call->boot == node->boot()) look(*node, call);
}

void WorkerRoute::look(SimNode& node, const SharedCall& call) {
  if (call->stage == Call::Stage::Done || !node.power().isOn()) return;
  const ClusterState& state = node.coordinator().current();
  const bool timeIsUp = node.loop().now() >= call->until;
  if (call->stage == Call::Stage::Applying) {
    if (timeIsUp || state.appliedIndex >= call->result.index || node.coordinator().storeIsFull())
      renewed(node, call);
    return;
  }
  const WorkerRecord* worker = findRun(state, call->report);
  if (worker == nullptr || worker->status == WorkerStatus::Evicted)
    return finish(*call, {Reply::Kind::Ended});
  if (timeIsUp || worker->version != call->version)
    finish(*call, {Reply::Kind::Grants, grantsOf(state, *worker)});
}

void WorkerRoute::renewed(SimNode& node, const SharedCall& call) {
  const ClusterState& state = node.coordinator().current();
  const auto code = static_cast<OutcomeCode>(call->result.outcomeCode);
  if (code != OutcomeCode::Applied)
    return finish(*call, {code == OutcomeCode::WorkerEnded ? Reply::Kind::Ended : Reply::Kind::Refused});
  if (state.appliedIndex < call->result.index) return finish(*call, {});
  const WorkerRecord* worker = findRun(state, call->report);
  const Duration longest = worker != nullptr ? worker->ttl / 3 : Duration{};
  enter(node, call, Call::Stage::Polling, call->came + std::min(call->wait, longest));
}

void WorkerRoute::finish(Call& call, const Reply& reply) {
  call.stage = Call::Stage::Done;
  call.respond(reply);
}

}  // namespace clusterkit::sim
