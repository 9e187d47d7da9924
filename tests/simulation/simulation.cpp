#include "simulation/simulation.hpp"

#include <algorithm>
#include <functional>
#include <ostream>
#include <utility>

#include "simulation/applications/application_run.hpp"
#include "simulation/engine/rewind.hpp"
#include "simulation/gray/gray_run.hpp"
#include "simulation/groups/worker_fleet.hpp"
#include "simulation/growth/growth_run.hpp"
#include "simulation/invariants/convergence.hpp"
#include "simulation/migration/migration_run.hpp"
#include "simulation/moves/move_run.hpp"
#include "simulation/swap/swap_operator.hpp"
#include "simulation/workloads/clients.hpp"
#include "simulation/workloads/clock_excursion.hpp"
#include "simulation/workloads/expiring_values.hpp"
#include "simulation/workloads/lockers.hpp"
#include "simulation/workloads/operator.hpp"
#include "simulation/workloads/requests.hpp"
#include "simulation/workloads/rolling_upgrade.hpp"
#include "simulation/workloads/sink_orders.hpp"
#include "simulation/workloads/stores.hpp"
#include "simulation/workloads/transactors.hpp"
#include "simulation/world/nemesis.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

// Everything is healed: elections, repairs, snapshots and retries have this long.
constexpr Duration kConvergence = 60s;
constexpr int kRounds = 5;

class Run {
 public:
  Run(const Plan& plan, Trace::Echo echo)
      : plan_(plan),
        cluster_(plan, echo),
        clients_(cluster_),
        operator_(cluster_),
        requests_(cluster_),
        lockers_(cluster_),
        transactors_(cluster_),
        expiring_(cluster_),
        excursion_(cluster_),
        sinkOrders_(cluster_),
        stores_(cluster_),
        nemesis_(cluster_) {
    if (plan.engine) engineNemesis_.emplace(cluster_, *plan.engine);
    if (auto group = GroupPlan::of(plan)) workers_.emplace(cluster_, *std::move(group));
  }

  void run() {
    cluster_.found();
    if (cluster_.verdict().holds()) safety();
    if (cluster_.verdict().holds()) liveness();
    tooHard_ = clients_.judge(cluster_.verdict());
    cluster_.oracle().leases.judge(cluster_.verdict());
    if (workers_) workers_->holders().judge();
    if (plan_.stores) cutPower(cluster_, stores_);
    stores_.judge(cluster_.verdict());
    if (cluster_.verdict().holds() && plan_.engine && plan_.engine->rewinds)
      stoppedByRewind_ = rewind(cluster_, *plan_.engine);
  }

  SeedResult result(std::ostream& out) {
    SeedResult r;
    r.seed = plan_.seed;
    r.violation = cluster_.verdict().violation();
    r.traceHash = cluster_.trace().hash();
    r.events = cluster_.scheduler().eventsRun();
    r.simulated = cluster_.scheduler().now().time_since_epoch();
    r.answered = clients_.answered();
    r.committed = cluster_.oracle().lastCommitted().value;
    r.terms = cluster_.oracle().terms();
    r.changes = operator_.changes();
    r.swaps = swaps_.finished();
    r.upgrades = upgrade_.isFinished() ? 1 : 0;
    r.transfers = operator_.transfers();
    r.requests = requests_.taken();
    r.locks = lockers_.acquired();
    r.transactions = transactors_.answered();
    r.grants = workers_ ? workers_->holders().begun() : 0;
    r.fenced = workers_ ? workers_->holders().fenced() : 0;
    r.orders = sinkOrders_.taken();
    r.deliveries = cluster_.oracle().deliveries();
    r.told = cluster_.oracle().told();
    r.histories = plan_.keys;
    r.tooHard = tooHard_;
    r.injected = nemesis_.injected();
    r.flipped = nemesis_.flipped();
    if (engineNemesis_) r.injectedInEngine = engineNemesis_->injected();
    r.rewinds = stoppedByRewind_ ? 1 : 0;
    r.stoppedByRewinds = stoppedByRewind_.value_or(0);
    if (r.violation) cluster_.trace().printLast(out);
    return r;
  }

 private:
  void safety() {
    clients_.begin();
    operator_.begin();
    requests_.begin();
    lockers_.begin();
    transactors_.begin();
    expiring_.begin();
    excursion_.begin();
    sinkOrders_.begin();
    stores_.begin();
    swaps_.begin();
    upgrade_.begin();
    if (workers_) workers_->begin();
    nemesis_.begin();
    if (engineNemesis_) engineNemesis_->begin();
    cluster_.runFor(plan_.safety);
    clients_.stop();
    operator_.stop();
    requests_.stop();
    lockers_.stop();
    transactors_.stop();
    expiring_.stop();
    excursion_.stop();
    sinkOrders_.stop();
    stores_.stop();
    swaps_.stop();
    upgrade_.stop();
    if (workers_) workers_->calmDown();
  }

  void liveness() {
    nemesis_.heal();
    if (engineNemesis_) engineNemesis_->heal();
    cluster_.calmSinks();
    if (plan_.swaps) expect([this] { return swaps_.isDone(); }, "the change of plugins is finished");
    expect([this] { return runningMembers(cluster_).size() >= kMembersMin && clients_.isIdle(); },
           "a leader is elected");
    if (!cluster_.verdict().holds()) return;
    cluster_.replaceUnreadable();
    if (workers_) workers_->finish();
    expect([this] { return expiring_.haveEnded(); }, "a value with a ttl ends");
    excursion_.awaitRecovery();
    expect([this] { return isAtRest(); }, "all members reach the same state");
    if (!cluster_.verdict().holds()) return;
    // A transfer that was still under way may refuse the first round.
    for (int round = 0; cluster_.verdict().holds() && !lastRound(); ++round)
      if (round == kRounds)
        cluster_.verdict().broken("Converges", "writes or reads are refused although everything is healed");
    if (!cluster_.verdict().holds()) return;
    for (const SimNode* node : runningMembers(cluster_)) clients_.judge(*node, cluster_.verdict());
    transactors_.judge(runningMembers(cluster_).front()->coordinator().current());
  }

  // True when everybody was answered and nobody refused.
  bool lastRound() {
    clients_.lastRound(runningMembers(cluster_));
    stores_.lastRound();
    expect([this] { return clients_.isIdle() && stores_.isIdle() && isAtRest(); }, "everybody is answered");
    return clients_.refusedInLastRound() == 0;
  }

  std::string whatIsLeft() {
    std::string missing = whatIsMissing(cluster_);
    return missing.empty() ? whatIsUntold(cluster_) : missing;
  }
  bool isAtRest() { return whatIsLeft().empty(); }

  void expect(const std::function<bool()>& condition, const char* what) {
    if (cluster_.runUntil(condition, kConvergence)) return;
    const std::string missing = whatIsLeft();
    cluster_.verdict().broken(
        "Converges", std::string("not within a minute: ") + what + (missing.empty() ? "" : "; " + missing));
  }

  const Plan& plan_;
  Cluster cluster_;
  Clients clients_;
  Operator operator_;
  Requests requests_;
  Lockers lockers_;
  Transactors transactors_;
  ExpiringValues expiring_;
  ClockExcursion excursion_;
  SinkOrders sinkOrders_;
  Stores stores_;
  std::optional<WorkerFleet> workers_;
  Nemesis nemesis_;
  SwapOperator swaps_{cluster_};
  RollingUpgrade upgrade_{cluster_};
  std::optional<EngineNemesis> engineNemesis_;
  std::optional<std::size_t> stoppedByRewind_;
  std::size_t tooHard_ = 0;
};

template <class Counts>
void addTo(Counts& sum, const Counts& more) {
  std::transform(sum.begin(), sum.end(), more.begin(), sum.begin(), std::plus<>());
}

}  // namespace

void SeedResult::add(const SeedResult& other) {
  events += other.events;
  simulated += other.simulated;
  answered += other.answered;
  committed += other.committed;
  terms += other.terms;
  changes += other.changes;
  swaps += other.swaps;
  upgrades += other.upgrades;
  migrations += other.migrations;
  transfers += other.transfers;
  requests += other.requests;
  locks += other.locks;
  transactions += other.transactions;
  grants += other.grants;
  fenced += other.fenced;
  orders += other.orders;
  deliveries += other.deliveries;
  addTo(told, other.told);
  histories += other.histories;
  tooHard += other.tooHard;
  addTo(injected, other.injected);
  addTo(flipped, other.flipped);
  addTo(injectedInEngine, other.injectedInEngine);
  addTo(gray, other.gray);
  confirmed += other.confirmed;
  addTo(moveFaults, other.moveFaults);
  rewinds += other.rewinds;
  stoppedByRewinds += other.stoppedByRewinds;
}

SeedResult simulate(const Plan& plan, std::ostream& out, Trace::Echo echo) {
  Run run(plan, echo);
  run.run();
  return run.result(out);
}

SeedResult simulate(std::uint64_t seed, std::ostream& out, Trace::Echo echo, Backend backend) {
  Plan plan(seed, backend);
  if (plan.mixesVersions) {
    plan.level = kOldestLiveLevel;
    if (plan.duties) plan.duties->finishUpgradeAfter = 100ms;
  }
  SeedResult result = simulate(plan, out, echo);
  const auto secondRun = hasGrayRun(seed)          ? simulateGray
                         : hasApplicationRun(seed) ? simulateApplications
                         : hasGrowthRun(seed)      ? simulateGrowth
                         : hasMigrationRun(seed)   ? simulateMigration
                         : hasMoveRun(seed)        ? simulateMoves
                                                   : nullptr;
  if (result.violation || plan.swaps || secondRun == nullptr) return result;
  const SeedResult second = secondRun(seed, out, echo, backend);
  result.add(second);
  result.violation = second.violation;
  result.traceHash ^= second.traceHash;
  return result;
}

}  // namespace clusterkit::sim
