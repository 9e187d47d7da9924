#include "simulation/engine/rewind.hpp"

#include <string>
#include <utility>

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

void readAfterRewind(Cluster& cluster, SimNode& node) {
  const EngineInvariants& truth = *cluster.oracle().engine;
  node.coordinator().readBarrier(
      cluster.scheduler().now() + 2s,
      [&cluster, &node, &truth, known = truth.lastAppliedAt(node.member())](const Result<LogIndex>& point) {
        // A snapshot of the new history may have replaced its state meanwhile.
        if (!point.ok() || !node.power().isOn() || truth.isInLog(known) ||
            truth.isInLog(truth.lastAppliedAt(node.member())))
          return;
        cluster.verdict().broken("RewindsAreNoticed", "member " + text(node.member().value) +
                                                          " serves a read, and has applied the lost index " +
                                                          text(known.index));
      });
}

// Writes at any node, reads once the engine has been put back, and now and then a restart.
void work(Cluster& cluster, Dice& dice, Duration span) {
  for (const MonotonicTime end = cluster.scheduler().now() + span;
       cluster.verdict().holds() && cluster.scheduler().now() < end;
       cluster.runFor(dice.between(Duration(1ms), Duration(60ms)))) {
    const std::vector<SimNode*> nodes = cluster.running();
    if (nodes.empty()) continue;
    SimNode& node = *dice.pick(nodes);
    if (dice.oneIn(60))
      cluster.kill(node.member());
    else if (cluster.oracle().engine->hasRewound() && dice.oneIn(2))
      readAfterRewind(cluster, node);
    else
      node.coordinator().propose(SetValue{"rewind", text(dice.next()), {}}, {},
                                 cluster.scheduler().now() + 1s, [](const WriteResult&) {});
  }
}

}  // namespace

std::size_t rewind(Cluster& cluster, const EnginePlan& plan) {
  FakeEtcd& etcd = *cluster.etcd();
  EngineInvariants& truth = *cluster.oracle().engine;
  Dice dice(cluster.plan().seed ^ 0x72657769u);
  const Duration lease = plan.settings.lease;
  etcd.weather = plan.weather;
  work(cluster, dice, dice.between(Duration(1ms), lease));
  FakeEtcd::Data backup = etcd.data();
  for (const MemberId member : cluster.members())
    if (dice.oneIn(3)) etcd.cutOff.insert(member);  // it will know no more than the backup
  work(cluster, dice, dice.between(Duration(1ms), 2 * lease));

  // Some that know more come back only when the others have written past them.
  const std::set<MemberId> behind = std::exchange(etcd.cutOff, {});
  for (const MemberId member : cluster.members())
    if (!behind.contains(member) && dice.oneIn(2)) etcd.cutOff.insert(member);
  etcd.putBack(std::move(backup));
  truth.rewound();
  work(cluster, dice, dice.between(lease, 4 * lease));
  etcd.cutOff.clear();
  work(cluster, dice, 2 * lease);
  etcd.weather = {};
  cluster.runFor(3 * lease);

  std::size_t stopped = 0;
  for (SimNode* node : cluster.running()) {
    const bool hasStopped = node->coordinator().consensus().engine()->problem == EngineProblem::Rewound;
    const bool isRemoved = node->coordinator().membership()->role == Role::Removed;
    stopped += hasStopped ? 1 : 0;
    if (!hasStopped && !isRemoved && !truth.isInLog(truth.lastAppliedAt(node->member())))
      cluster.verdict().broken("RewindsAreNoticed", "member " + text(node->member().value) +
                                                        " has a lost entry, and tells no problem");
  }
  return stopped;
}

}  // namespace clusterkit::sim
