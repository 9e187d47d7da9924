#include "simulation/gray/gray_run.hpp"

#include <algorithm>

#include "cluster/replication/serving_monitor.hpp"
#include "controller/liveness/flap_damping.hpp"
#include "simulation/gray/gray_invariants.hpp"
#include "simulation/gray/operator_run.hpp"
#include "simulation/invariants/convergence.hpp"
#include "simulation/workloads/clients.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

constexpr Duration kCheckInterval = 10ms;
constexpr Duration kGrayConvergence = 60s;

class GrayRun {
 public:
  GrayRun(const GrayPlan& plan, Trace::Echo echo)
      : plan_(plan),
        cluster_(plan.cluster, echo),
        dice_(plan.cluster.seed ^ 0x6c617374u),
        nemesis_(cluster_, plan, dice_),
        clients_(cluster_),
        probes_(cluster_, dice_, plan.fault == GrayFault::LargeMessageLoss ? GrayLinks::kPacketBytes + 1 : 1),
        route_(cluster_) {
    cluster_.oracle().onState = [this](MemberId member, ClusterObserver::Events) { route_.onState(member); };
  }
  ~GrayRun() { cluster_.oracle().onState = {}; }

  SeedResult run(std::ostream& out) {
    cluster_.found();
    if (holds()) startClients();
    if (holds()) observe(boundsUnderFault(plan_), plan_.duration, &GrayNemesis::inject);
    if (holds() && plan_.afterCrash) expect([this] { return hasRecovered(); }, "the first outage ends");
    if (holds() && plan_.afterCrash)
      observe(boundsAfterCrash(plan_), *plan_.afterCrash, &GrayNemesis::crashLeader);
    if (holds()) heal();
    SeedResult result;
    result.seed = plan_.cluster.seed;
    result.histories = plan_.cluster.keys;
    result.tooHard = clients_.judge(cluster_.verdict());
    result.traceHash = cluster_.trace().hash();
    result.events = cluster_.scheduler().eventsRun();
    result.simulated = cluster_.scheduler().now().time_since_epoch();
    result.gray[static_cast<std::size_t>(plan_.fault)] = 1;
    result.violation = cluster_.verdict().violation();
    if (!result.violation) return result;
    result.violation->detail += " (" + plan_.describe() + ")";
    cluster_.trace().printLast(out);
    return result;
  }

 private:
  bool holds() { return cluster_.verdict().holds(); }

  // The fault then begins at any point between two renewals.
  void startClients() {
    for (SimNode* node : cluster_.running()) node->coordinator().serving().start();
    for (const MemberId member : cluster_.members()) leases_.emplace_back(cluster_, route_, member);
    const auto holdsBoth = [](const NodeLeases& at) { return at.lock.holds() && at.worker.holds(); };
    expect([&] { return std::ranges::all_of(leases_, holdsBoth); }, "all locks and partitions are held");
    cluster_.runFor(dice_.between(Duration(), Duration(4s)));
    if (!plan_.idleVictims) clients_.begin();
    probes_.begin();
    cluster_.runFor(dice_.between(Duration(500ms), Duration(1s)));
  }

  void observe(const Bounds& bounds, Duration span, void (GrayNemesis::*fault)()) {
    GrayInvariants invariants({cluster_, nemesis_, probes_, leases_}, bounds);
    (nemesis_.*fault)();
    for (const MemberId member : cluster_.members())
      if (plan_.idleVictims && !nemesis_.isHealthy(member)) probes_.stopAt(member);
    const MonotonicTime end = cluster_.scheduler().now() + span;
    while (holds() && cluster_.scheduler().now() < end) {
      cluster_.runFor(std::min(kCheckInterval, end - cluster_.scheduler().now()));
      invariants.check();
    }
  }

  void heal() {
    clients_.stop();
    probes_.stop();
    for (NodeLeases& at : leases_) {
      at.lock.stop();
      at.worker.stop();
    }
    nemesis_.heal();
    if (plan_.fault == GrayFault::FlappingNode)
      cluster_.runUntil([this] { return whatIsMissing(cluster_).empty(); }, FlapDampingOptions().maxHold);
    expect([this] { return clients_.isIdle() && whatIsMissing(cluster_).empty(); },
           "all members reach the same state");
    if (!holds()) return;
    for (const SimNode* node : runningMembers(cluster_)) clients_.judge(*node, cluster_.verdict());
  }

  // A lease outlasts each outage, but not two of them without a renewal in between.
  bool hasRecovered() {
    const MonotonicTime overdue = cluster_.scheduler().now() - std::chrono::seconds(1);
    return cluster_.leader() != nullptr && std::ranges::none_of(leases_, [&](const NodeLeases& at) {
             return nemesis_.isHealthy(at.member) && at.lock.holds() && at.lock.renewsAt() < overdue;
           });
  }

  void expect(const std::function<bool()>& condition, const std::string& what) {
    if (cluster_.runUntil(condition, kGrayConvergence)) return;
    cluster_.verdict().broken("Converges", "not within a minute: " + what + "; " + whatIsMissing(cluster_));
  }

  const GrayPlan& plan_;
  Cluster cluster_;
  Dice dice_;
  GrayNemesis nemesis_;
  Clients clients_;
  ServiceProbes probes_;
  WorkerRoute route_;
  std::deque<NodeLeases> leases_;
};

}  // namespace

SeedResult simulateGray(std::uint64_t seed, std::ostream& out, Trace::Echo echo, Backend backend) {
  const GrayPlan plan(seed, backend);
  SeedResult result = GrayRun(plan, echo).run(out);
  if (!result.violation) simulateOperator(plan, out, echo, result);
  return result;
}

}  // namespace clusterkit::sim
