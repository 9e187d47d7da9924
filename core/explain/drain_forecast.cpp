#include "explain/drain_forecast.hpp"

#include <algorithm>

#include "cluster/model/copy_waits.hpp"
#include "controller/members/drain_guard.hpp"
#include "explain/dry_run.hpp"
#include "explain/sentences.hpp"

namespace clusterkit::explain {
namespace {

// `run` is at rest.
std::string whyNotLeft(const DryRun& run, const NodeRecord& node) {
  const MemberId member = node.spec.member;
  const ClusterState& end = run.state();
  if (end.findNode(member) == nullptr || end.findNode(member)->status == NodeStatus::Left) return {};
  if (!run.isAlive(member)) return "node " + node.spec.id + " does not respond; start it again, or remove it";
  if (!end.partitions->ownsAny(member)) return run.voterReason();
  if (std::string why = whyDrainWaits(end, member); !why.empty()) return why;
  return "no other node can take " + copiesInWords(end.partitions->countOwnedBy(member)) + " of node " +
         node.spec.id + " now; clusterkit check shows what the cluster lacks";
}

void countWhatStays(const DryRun& run, const ClusterState& before, MemberId drained, DrainForecast& out) {
  const ClusterState& end = run.state();
  const auto stays = [&](MemberId member) {
    return member != drained && run.isAlive(member) && !end.findNode(member)->drainRequested;
  };
  const auto copiesIn = [&stays](const ClusterState& state, PartitionId partition) {
    return static_cast<std::size_t>(std::ranges::count_if(state.partitions->ownersOf(partition), stays));
  };
  // These counts need no move to have finished, so they also hold for a run that was cut short.
  for (PartitionId partition; end.partitions->contains(partition); ++partition.value)
    out.copies = std::max(out.copies, copiesIn(end, partition));
  for (const PartitionId partition : before.partitions->ownedBy(drained)) {
    ++out.partitions;
    out.dropped += copiesIn(before, partition) >= out.copies ? 1 : 0;
  }
  for (const auto& entry : end.nodes) out.liveNodes += stays(entry.value->spec.member) ? 1 : 0;
  std::size_t liveVoters = 0;
  for (const ConsensusMember& member : run.consensus().members) {
    if (member.vote != Vote::Voter || member.member == drained) continue;
    ++out.voters;
    liveVoters += stays(member.member) ? 1 : 0;
  }
  const std::size_t able = run.consensus().quorumOutside ? out.liveNodes : liveVoters;
  out.nodesThatMayFail = able - std::min(able, out.voters / 2 + 1);
}

}  // namespace

std::optional<DrainForecast> forecastDrain(const Situation& situation, const NodeRecord& node,
                                           const std::function<bool()>& goesOn) {
  const ClusterState& state = situation.state;
  DryRun run(situation, {}, goesOn);
  if (!run.hasLeader()) return std::nullopt;
  const std::string obstacle = whyDrainCannotEnd(node, situation.membership, state);
  if (!obstacle.empty() && !node.drainRequested)
    return DrainForecast{Outcome{OutcomeCode::LastNode, {}, 0, obstacle}};
  if (Outcome outcome = run.apply(DrainNode{node.spec.member}); !outcome.applied())
    return DrainForecast{std::move(outcome)};
  run.noticeDeaths();
  const bool isAtRest = run.runToRest();

  DrainForecast out;
  countWhatStays(run, state, node.spec.member, out);
  if (isAtRest) out.waitsFor = obstacle.empty() ? whyNotLeft(run, node) : obstacle;
  if (out.waitsFor.empty() && out.partitions > 0 && isPaused(state))
    out.waitsFor = "the rebalance is paused; run clusterkit rebalance resume";
  return out;
}

}  // namespace clusterkit::explain
