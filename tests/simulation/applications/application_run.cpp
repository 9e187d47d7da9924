#include "simulation/applications/application_run.hpp"

#include "simulation/applications/servers.hpp"
#include "simulation/invariants/convergence.hpp"
#include "simulation/workloads/requests.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

Plan planWithApplications(std::uint64_t seed, Backend backend) {
  Plan plan(seed, backend == Backend::Etcd ? backend : Backend::Raft);
  Dice dice(seed ^ 0x61707073u);
  plan.nodes = dice.between(3, 5);
  plan.facts.replicationFactor = static_cast<std::uint32_t>(dice.between(2, 3));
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

class ApplicationRun {
 public:
  ApplicationRun(const Plan& plan, Trace::Echo echo) : cluster_(plan, echo), dice_(plan.seed ^ 0x77726974u) {}

  SeedResult run(std::ostream& out) {
    cluster_.found();
    requests_.begin();
    nemesis_.begin();
    write();
    strike(dice_.between(Duration(300ms), Duration(4s)));
    cluster_.runFor(cluster_.plan().safety);
    recover();
    SeedResult result;
    result.seed = cluster_.plan().seed;
    result.violation = cluster_.verdict().violation();
    result.traceHash = cluster_.trace().hash();
    result.events = cluster_.scheduler().eventsRun();
    result.answered = acknowledged_;
    result.deliveries = servers_.calls();
    if (result.violation) cluster_.trace().printLast(out);
    return result;
  }

 private:
  struct Write {
    PartitionId partition;
    Epoch epoch;
    Owners owners;  // These have yet to get it.
    std::uint64_t key = 0;
  };

  void later(Duration most, Task task) {
    cluster_.scheduler().after(dice_.between(Duration(), most), std::move(task));
  }
  SimNode* anyNode() {
    const std::vector<SimNode*> nodes = cluster_.running();
    return nodes.empty() ? nullptr : dice_.pick(nodes);
  }

  void strike(Duration pause) {
    if (healed_) return;
    servers_.strike();
    later(pause, [this, pause] { strike(pause); });
  }

  void write() {
    later(healed_ ? 1s : 100ms, [this] { write(); });
    SimNode* const node = anyNode();
    if (node == nullptr || !node->coordinator().current().exists()) return;
    const ClusterState& state = node->coordinator().current();
    const PartitionId partition(static_cast<std::uint32_t>(dice_.below(state.facts->partitionCount)));
    if (Owners owners = writeOrder(state, partition); !owners.empty())
      proceed({partition, state.partitions->epochOf(partition), std::move(owners), ++keys_});
  }

  // A client can stall before any step.
  void proceed(Write begun) {
    later(dice_.oneIn(10) ? 2s : 2ms, [this, one = std::move(begun)]() mutable {
      if (one.owners.empty()) return confirm(one);
      Server& server = servers_.at(one.owners.front());
      if (!server.responds()) return;
      server.data[one.partition].insert(one.key);
      one.owners.erase(one.owners.begin());
      proceed(std::move(one));
    });
  }

  void confirm(const Write& one) {
    SimNode* const node = anyNode();
    if (node == nullptr) return;
    const std::uint64_t losses = servers_.losses(one.partition);
    node->coordinator().readBarrier(
        cluster_.scheduler().now() + 1s, [this, node, one, losses](const Result<LogIndex>& index) {
          if (!index || node->coordinator().current().partitions->epochOf(one.partition) != one.epoch) return;
          ++acknowledged_;
          if (servers_.losses(one.partition) == losses) servers_.acknowledge(one.partition, one.key);
        });
  }

  // The operator promotes an owner only for partitions whose in-sync owners have all lost their data.
  void promote() {
    later(2s, [this] { promote(); });
    SimNode* const leader = cluster_.leader();
    if (leader == nullptr || !servers_.allPass()) return;
    for (const auto& entry : servers_.newest().copies)
      if (entry.value.whole.empty() && entry.value.filling.empty() &&
          servers_.losses(entry.value.partition) > 0)
        leader->coordinator().propose(GiveUpWaiting{entry.value.partition}, {},
                                      cluster_.scheduler().now() + 1s, [](const WriteResult&) {});
  }

  std::string whatIsLeft() {
    if (!servers_.allPass()) return "a server does not pass";
    const std::string missing = whatIsMissing(cluster_);
    return missing.empty() ? whatIsUntold(cluster_) : missing;
  }

  void recover() {
    healed_ = true;
    requests_.stop();
    nemesis_.heal();
    servers_.calm();
    promote();
    const std::size_t before = acknowledged_;
    for (int seconds = 0; cluster_.verdict().holds() && (acknowledged_ == before || !whatIsLeft().empty());
         ++seconds) {
      if (seconds == 60) cluster_.verdict().broken("Converges", "not within a minute: " + whatIsLeft());
      cluster_.runFor(1s);
    }
  }

  Cluster cluster_;
  Dice dice_;
  Servers servers_{cluster_};
  Requests requests_{cluster_};
  Nemesis nemesis_{cluster_};
  std::uint64_t keys_ = 0;
  std::size_t acknowledged_ = 0;
  bool healed_ = false;
};

}  // namespace

SeedResult simulateApplications(std::uint64_t seed, std::ostream& out, Trace::Echo echo, Backend backend) {
  const Plan plan = planWithApplications(seed, backend);
  return ApplicationRun(plan, echo).run(out);
}

}  // namespace clusterkit::sim
