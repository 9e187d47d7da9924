#include "simulation/growth/growth_run.hpp"

#include <map>
#include <set>

#include "events/callback_sink.hpp"
#include "simulation/invariants/convergence.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t kFewestNodes = 3, kGrownNodes = 10;
constexpr Duration kGrowthTimeout = 10min;

// This lists the partitions whose data each node has. Nobody writes, so a copy is complete or empty.
using HeldData = std::map<NodeId, std::set<PartitionId>>;

Plan planWithGrowth(std::uint64_t seed, Backend backend) {
  Plan plan(seed, backend == Backend::Etcd ? backend : Backend::Raft);
  Dice dice(seed ^ 0x67726f77u);
  plan.nodes = kFewestNodes;
  plan.raft = {.heartbeat = 100ms, .electionTimeout = 1s};
  plan.facts.partitionCount = static_cast<std::uint32_t>(dice.between(10, 32));
  plan.facts.eventsRetain = dice.oneIn(4) ? 100 : 10'000;
  plan.stores = plan.keepsBacklogs = plan.readsMessages = false;
  plan.duties.emplace().rebalance.evenAfter = dice.oneIn(2) ? Duration(1s) : kDefaultEvenAfter;
  plan.sinks.assign(1, {});  // A node has a journal only with a sink.
  plan.sinks[0].rules.name = "events";
  plan.sinks[0].rules.delivery.types = {"node_leave"};
  return plan;
}

// As in the Go library's README, the hook reads only the first source.
class CopyingHook final : public SinkPort {
 public:
  CopyingHook(SimNode& node, HeldData& data, Duration copyTime)
      : loop_(node.loop()), id_(nodeSpecOf(node.member(), 0).id), data_(data), copyTime_(copyTime) {}

  void deliver(OutgoingEvent event, Answered answered) override {
    const auto* change = std::get_if<PartitionChange>(&event.event->body);
    if (change == nullptr || change->copyToNode != id_ || change->copyFromNodes.empty() ||
        !data_[change->copyFromNodes.front()].contains(change->partition))
      return loop_.post([done = std::move(answered)]() mutable { done(SinkAnswer()); });
    loop_.timerAfter(copyTime_, [this, order = *change, done = std::move(answered)]() mutable {
      if (data_[order.copyFromNodes.front()].contains(order.partition)) data_[id_].insert(order.partition);
      done(SinkAnswer());
    });
  }
  void stop(MonotonicTime, Task done) override { loop_.post(std::move(done)); }

 private:
  EventLoop& loop_;
  const NodeId id_;
  HeldData& data_;
  const Duration copyTime_;
};

class GrowthRun {
 public:
  GrowthRun(const Plan& plan, Trace::Echo echo) : cluster_(plan, echo), dice_(plan.seed ^ 0x686f6f6bu) {}

  SeedResult run(std::ostream& out) {
    cluster_.found();
    if (settle()) growAndDrain();
    SeedResult result;
    result.seed = cluster_.plan().seed;
    result.violation = cluster_.verdict().violation();
    result.traceHash = cluster_.trace().hash();
    result.events = cluster_.scheduler().eventsRun();
    result.transfers = transfers_;
    if (result.violation) cluster_.trace().printLast(out);
    return result;
  }

 private:
  void growAndDrain() {
    for (SimNode* node : cluster_.running()) {
      addHook(*node, SinkStart::Next);
      for (const PartitionId partition : state().partitions->ownedBy(node->member()))
        data_[NodeId(state().nodeIdOf(node->member()))].insert(partition);
    }
    cluster_.runFor(1s);  // The leader learns of the hooks.
    changeLeaders();
    for (std::size_t size = kFewestNodes; size < kGrownNodes; ++size) join(cluster_.add());
    if (dice_.oneIn(2)) checkOwners();
    std::vector<MemberId> staying = cluster_.members();
    while (staying.size() > kFewestNodes) {
      const MemberId member = dice_.pick(staying);
      std::erase(staying, member);
      drain(member);
    }
    checkOwners();
  }

  const ClusterState& state() { return cluster_.leader()->coordinator().current(); }

  // Calls `isDone` every 100 ms while there is a leader. A node's data is erased as soon as it has left.
  bool await(const std::function<bool()>& isDone) {
    for (Duration waited{}; waited < kGrowthTimeout && cluster_.verdict().holds(); waited += 100ms) {
      if (cluster_.leader() != nullptr) {
        for (const auto& entry : state().nodes)
          if (entry.value->status == NodeStatus::Left) data_.erase(entry.key);
        if (isDone()) return true;
      }
      cluster_.runFor(100ms);
    }
    cluster_.verdict().broken("Converges", "not within ten minutes: " + whatIsMissing(cluster_));
    return false;
  }

  // The cluster must be idle for longer than the pause between two plans.
  bool settle() {
    int idle = 0;
    return await([&] {
      idle = whatIsMissing(cluster_).empty() && whatIsUntold(cluster_).empty() ? idle + 1 : 0;
      return idle > 5;
    });
  }

  void addHook(SimNode& node, SinkStart start) {
    EventJournal::NewSink sink;
    sink.rules.name = "copy";
    sink.rules.start = start;
    sink.rules.delivery.concurrency = dice_.oneIn(4) ? 4 : 1;
    sink.port = std::make_unique<CopyingHook>(node, data_, dice_.between(Duration(1ms), Duration(1500ms)));
    sink.cursors = std::make_unique<ForgottenCursor>();
    node.sinks().journal().add(std::move(sink));
  }

  void join(MemberId member) {
    if (!await([&] { return cluster_.node(member)->isRunning(); })) return;
    addHook(*cluster_.node(member), SinkStart::New);
    await([&] {
      if (state().findNode(member) != nullptr) return true;
      cluster_.askToJoin(member, *cluster_.leader(), [](const Result<DutyResult>&) {});
      return false;
    });
    pause();
  }

  void drain(MemberId member) {
    await([&] {
      const NodeRecord* node = state().findNode(member);
      if (node != nullptr && (node->drainRequested || node->status == NodeStatus::Left)) return true;
      cluster_.leader()->coordinator().propose(DrainNode{member}, {}, cluster_.scheduler().now() + 1s,
                                               [](const WriteResult&) {});
      return false;
    });
    pause();
  }

  void pause() {
    const MonotonicTime end = cluster_.scheduler().now() + dice_.between(Duration(), Duration(1s));
    await([&] { return cluster_.scheduler().now() >= end; });
  }

  void changeLeaders() {
    cluster_.scheduler().after(dice_.between(Duration(500ms), Duration(8s)), [this] {
      if (SimNode* const leader = cluster_.leader())
        leader->gate().ask(TransferDuty{}, cluster_.scheduler().now() + 2s,
                           [this](const Result<DutyResult>& result) { transfers_ += result ? 1 : 0; });
      changeLeaders();
    });
  }

  void checkOwners() {
    if (!settle()) return;
    for (const auto& entry : state().nodes)
      for (const PartitionId partition : state().partitions->ownedBy(entry.value->spec.member))
        if (!data_[entry.key].contains(partition))
          cluster_.verdict().broken("OwnersHaveTheirData", entry.key + " lacks " + toString(partition));
  }

  HeldData data_;
  std::size_t transfers_ = 0;
  Cluster cluster_;
  Dice dice_;
};

}  // namespace

SeedResult simulateGrowth(std::uint64_t seed, std::ostream& out, Trace::Echo echo, Backend backend) {
  const Plan plan = planWithGrowth(seed, backend);
  return GrowthRun(plan, echo).run(out);
}

}  // namespace clusterkit::sim
