#include "node/retirement.hpp"

#include <utility>

#include "base/cluster_generation.hpp"
#include "base/exit_code.hpp"
#include "datadir/rejoin_mark.hpp"

namespace clusterkit {
namespace {

std::string retirementAdvice(ClusterId own, ClusterId by) {
  if (own == by)
    return "the data directory of this node is a copy of another's that runs: it takes no part; stop it, "
           "move its data directory aside, give it a node.id of its own and let it join the cluster "
           "(cluster.seeds)";
  return "this node is of generation " + std::to_string(generationOf(own)) + " of the cluster, generation " +
         std::to_string(generationOf(by)) +
         " has replaced it since a recovery: this node no longer takes part; stop it, move its data "
         "directory aside and let it join the recovered cluster (cluster.seeds). If that restore or recovery "
         "was a mistake, stop its node instead, and run clusterkit recover here to keep the later writes "
         "(docs/operate/recovery.md)";
}

}  // namespace

Retirement::Retirement(NodeBase& base, Startup& startup, LocalMember& member, std::filesystem::path dataDir,
                       std::function<void()> stopActivity)
    : base_(base),
      startup_(startup),
      member_(member),
      dataDir_(std::move(dataDir)),
      stopActivity_(std::move(stopActivity)) {}

// The node serves nobody any more, so the loop may wait for the disk.
void Retirement::exitAsRemoved(const std::vector<std::string>& peers) try {
  if (peers.empty()) return base_.end("removed from the cluster");
  markRemoved(dataDir_, {startup_.identity().member, peers});
  base_.end("removed from the cluster after a long absence; the next start joins as a new member");
} catch (const std::system_error& error) {
  base_.fail(kExitStore, error.what());
}

// Two processes with one member id could vote twice in a term, so the copy gives way to the original.
void Retirement::retireAsDuplicateOf(const std::string& original) {
  const Identity& identity = startup_.identity();
  base_.log.error("copied_folder", {{"member", identity.member}, {"runs_at", original}});
  retireAsSuperseded(identity.cluster);  // The cluster continues without this node, under the same id.
}

// The later generation always wins, even if this node leads a healthy majority. Otherwise both clusters would
// accept writes (docs/operate/recovery.md, "Generations").
void Retirement::retireAsSuperseded(ClusterId by) {
  if (base_.isEnding()) return;
  Identity& identity = startup_.identity();
  identity.supersededBy = by;
  // The mark is stored, so that the node does not restart as a voter when it can reach nobody to ask. The
  // consensus stops without waiting for that, because a bad disk must not keep the node voting.
  saveIdentity(startup_.stack().store(), identity, [this](const CallOutcome& outcome) {
    if (!outcome.ok()) base_.log.warn("superseded_not_stored", {{"reason", outcome.text}});
  });
  stopActivity_();
  if (startup_.stack().consensusRuns()) {
    startup_.stack().stopConsensus([this](const CallOutcome&) {
      // A stopped plugin reports no role, so the node would otherwise keep its last one, which may be leader.
      if (!base_.isEnding())
        base_.coordinator.role(Role::Removed, base_.coordinator.membership()->term, MemberId());
    });
  }
  reportRetired();
}

void Retirement::reportRetired() {
  const Identity& identity = startup_.identity();
  const std::string problem = retirementAdvice(identity.cluster, identity.supersededBy);
  base_.log.error(
      "superseded",
      {{"cluster", identity.cluster}, {"superseded_by", identity.supersededBy}, {"what", problem}});
  member_.endConsensus(problem);
}

}  // namespace clusterkit
