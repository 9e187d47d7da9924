#include "simulation/workloads/power_cut.hpp"

#include <algorithm>
#include <set>

#include "simulation/invariants/convergence.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

std::vector<MemberId> drawReturningNodes(Cluster& cluster, Dice& dice) {
  const std::vector<MemberId> voters = cluster.voters(*cluster.leader());
  for (;;) {
    std::vector<MemberId> nodes = cluster.consensusMembers(*cluster.leader());
    std::erase_if(nodes, [&dice](MemberId) { return dice.oneIn(3); });
    std::size_t votes = 0;
    for (const MemberId voter : voters) votes += static_cast<std::size_t>(std::ranges::count(nodes, voter));
    if (2 * votes > voters.size()) return nodes;
  }
}

// An entry that is under way could change the voters or the owners.
bool awaitRest(Cluster& cluster) {
  for (int attempt = 0; attempt < 60; ++attempt) {
    if (!cluster.runUntil([&] { return whatIsMissing(cluster).empty(); }, 60s)) return false;
    const LogIndex before = cluster.leader()->coordinator().current().topologyIndex;
    cluster.runFor(1s);
    if (whatIsMissing(cluster).empty() && cluster.leader()->coordinator().current().topologyIndex == before)
      return true;
  }
  return false;
}

}  // namespace

void cutPower(Cluster& cluster, DurableApplication& application) {
  if (!cluster.verdict().holds()) return;
  if (!awaitRest(cluster)) return cluster.verdict().broken("Converges", "the cluster does not stay at rest");
  Dice dice(cluster.plan().seed ^ 0x706f7772u);
  const ClusterState before = cluster.leader()->coordinator().current();
  const std::vector<MemberId> returning = drawReturningNodes(cluster, dice);
  cluster.onLoss = nullptr;
  for (const MemberId member : cluster.members()) cluster.kill(member);
  application.powerOff();
  cluster.runFor(1s);

  const Duration nodeDelay = dice.oneIn(2) ? 100ms : 3000ms, serverDelay = dice.oneIn(2) ? 200ms : 6000ms;
  std::set<PartitionId> awaited;
  for (const MemberId member : returning) {
    const Duration start = dice.between(Duration(), nodeDelay);
    cluster.scheduler().after(start, [&cluster, member] { cluster.start(member); });
    if (dice.oneIn(5)) continue;
    cluster.scheduler().after(start + dice.between(Duration(1ms), serverDelay),
                              [&application, member] { application.powerOn(member); });
    for (const PartitionId partition : before.partitions->ownedBy(member))
      if (before.holdsLiveCopy(member, partition)) awaited.insert(partition);
  }
  cluster.runFor(nodeDelay + serverDelay + 2s);
  for (const PartitionId partition : awaited) application.serves(partition);  // Only later writes count.
  for (int seconds = 0; cluster.verdict().holds() && !awaited.empty(); ++seconds) {
    if (seconds == 60)
      cluster.verdict().broken("ServesAfterAPowerCut", toString(*awaited.begin()) + " accepts no write");
    cluster.runFor(1s);
    std::erase_if(awaited, [&application](PartitionId partition) { return application.serves(partition); });
  }
}

}  // namespace clusterkit::sim
