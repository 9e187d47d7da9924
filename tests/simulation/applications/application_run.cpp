#include "simulation/applications/application_run.hpp"

#include "base/cluster_generation.hpp"
#include "simulation/applications/application_clients.hpp"
#include "simulation/invariants/convergence.hpp"
#include "simulation/workloads/requests.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

Plan planWithApplications(std::uint64_t seed, Backend backend) {
  Plan plan(seed, backend == Backend::Etcd ? backend : Backend::Raft);
  Dice dice(seed ^ 0x61707073u);
  plan.nodes = dice.between(3, 5);
  plan.facts.replicationFactor = static_cast<std::uint32_t>(dice.between(1, 3));
  plan.facts.idempotencyRetain = 1000;
  plan.stores = true;  // The operator then gives up no last copy, and reports none.
  plan.safety += 10s;
  plan.betweenFaultsMax += 1s;
  plan.operatorPauseMax = 3s;
  std::erase_if(plan.faults, [](Fault fault) { return fault == Fault::Corrupt || fault == Fault::Rot; });
  ControllerOptions& options = plan.duties.emplace();
  options.health.interval = options.health.timeout = dice.between(Duration(50ms), Duration(500ms));
  options.rebalance.handoff = HandoffMode::Safe;
  options.rebalance.follow = kServiceName;
  options.rebalance.handoffTimeout = dice.oneIn(2) ? 2s : 300s;
  options.rebalance.grace = options.rebalance.evenAfter = dice.between(Duration(200ms), Duration(5s));
  options.damping.hold = options.damping.maxHold = 1s;
  plan.sinks.assign(1, {});  // A node has a journal only with a sink.
  plan.sinks[0].rules.name = "events";
  plan.sinks[0].rules.delivery.types = {"node_leave"};
  return plan;
}

// A drain cannot move a partition onto data that was left behind.
bool needsAdoption(const ClusterState& state) {
  if (state.health.partitionsOffline > 0 || state.rebalance) return false;
  for (const auto& entry : state.gatherings)
    for (const MemberId server : entry.value.leftBehind)
      if (applicationResponds(state, server)) return true;
  return false;
}

class ApplicationRun {
 public:
  ApplicationRun(const Plan& plan, Trace::Echo echo) : cluster_(plan, echo), dice_(plan.seed ^ 0x6f706572u) {}

  SeedResult run(std::ostream& out) {
    cluster_.found();
    requests_.begin();
    nemesis_.begin();
    clients_.begin();
    operate();
    strike(dice_.between(Duration(300ms), Duration(4s)));
    cluster_.runFor(cluster_.plan().safety);
    recover();
    operates_ = false;
    clients_.speedUp();
    cutPower(cluster_, servers_);
    SeedResult result;
    result.seed = cluster_.plan().seed;
    result.violation = cluster_.verdict().violation();
    result.traceHash = cluster_.trace().hash();
    result.events = cluster_.scheduler().eventsRun();
    result.answered = clients_.acknowledged();
    result.deliveries = servers_.calls();
    if (result.violation) cluster_.trace().printLast(out);
    return result;
  }

 private:
  void later(Duration most, Task task) {
    cluster_.scheduler().after(dice_.between(Duration(), most), std::move(task));
  }
  void propose(CommandBody command) {
    if (SimNode* const leader = cluster_.leader())
      leader->coordinator().propose(std::move(command), {}, cluster_.scheduler().now() + 1s,
                                    [](const WriteResult&) {});
  }

  void strike(Duration pause) {
    if (healed_) return;
    servers_.strike();
    later(pause, [this, pause] { strike(pause); });
  }

  // Requests has the operator's joins, drains, pauses, cancels and changes of the replication factor.
  void operate() {
    if (!operates_) return;
    later(2s, [this] { operate(); });
    const ClusterState state = servers_.newest();
    if (!state.rebalancePolicy || cluster_.leader() == nullptr) return;
    RebalancePolicy policy = *state.rebalancePolicy;
    policy.follow = kServiceName;
    if (followed(state).empty()) return propose(SetRebalancePolicy{policy});
    if (servers_.allPass()) promote(state);
    if (healed_ && servers_.allPass() && needsAdoption(state)) propose(AdoptStores{});
    if (healed_ || !meddles_) return;
    switch (dice_.below(16)) {
      case 0:
        return propose(RecoverCluster{state.facts->id,
                                      nextGeneration(state.facts->id, 1).value(),
                                      cluster_.leader()->member(),
                                      1000,
                                      {},
                                      true});
      case 1: policy.follow.clear(); return propose(SetRebalancePolicy{policy});
      case 2:
      case 3: return propose(AdoptStores{});
      case 4: return promote(state);  // The operator does not wait for all servers.
      case 5:
      case 6:
        policy.maxMoves = static_cast<std::uint32_t>(dice_.between(1, 4));
        return propose(SetRebalancePolicy{policy});
      case 7:
      case 8: return propose(ControlRebalance{{}, ControlRebalance::Action::Cancel});
      default: return;
    }
  }

  void promote(const ClusterState& state) {
    std::vector<PartitionId> waiting;
    for (const auto& entry : state.copies)
      if (entry.value.whole.empty() && mergeSources(state, entry.value.partition).empty())
        waiting.push_back(entry.value.partition);
    if (waiting.size() == state.facts->partitionCount) return propose(GiveUpWaiting{PartitionId(0), true});
    for (const PartitionId partition : waiting) propose(GiveUpWaiting{partition});
  }

  std::string whatIsLeft() {
    if (!servers_.allPass()) return "a server does not pass";
    if (std::string missing = whatIsMissing(cluster_); !missing.empty()) return missing;
    const std::string closed = servers_.whatIsClosed();
    return closed.empty() ? whatIsUntold(cluster_) : closed;
  }

  void recover() {
    healed_ = true;
    requests_.stop();
    nemesis_.heal();
    servers_.calm();
    clients_.slowDown();
    const std::size_t before = clients_.acknowledged();
    for (int seconds = 0;
         cluster_.verdict().holds() && (clients_.acknowledged() == before || !whatIsLeft().empty());
         ++seconds) {
      if (seconds == 60) cluster_.verdict().broken("Converges", "not within a minute: " + whatIsLeft());
      cluster_.runFor(1s);
    }
    servers_.invariants().checkAgreement();
  }

  Cluster cluster_;
  Dice dice_;
  Servers servers_{cluster_};
  Requests requests_{cluster_};
  Nemesis nemesis_{cluster_};
  ApplicationClients clients_{cluster_, servers_};
  const bool meddles_ = !dice_.oneIn(3);
  bool healed_ = false, operates_ = true;
};

}  // namespace

SeedResult simulateApplications(std::uint64_t seed, std::ostream& out, Trace::Echo echo, Backend backend) {
  const Plan plan = planWithApplications(seed, backend);
  return ApplicationRun(plan, echo).run(out);
}

}  // namespace clusterkit::sim
