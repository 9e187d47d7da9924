// Rules about clusterkit/consensus_engine.h. The engine is the user's, so the kit injects no faults into it.
#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <utility>

#include "base/text.hpp"
#include "cli/kit/consensus/cluster.hpp"
#include "cli/kit/consensus/consensus_rules.hpp"

namespace clusterkit::kit::consensus_rules {
namespace {

ReportedEngineStatus requireEngineStatus(const Instance& instance) {
  std::optional<ReportedEngineStatus> reported = engineOf(instance);
  if (!reported) skip("the consensus does not offer " CK_CONSENSUS_ENGINE);
  return *std::move(reported);
}

// Skips the rule unless the quorum is external.
ReportedEngineStatus factsBeforeStart(Trial& trial) {
  ReportedEngineStatus facts = requireEngineStatus(Instance(trial, {}));
  if (!facts.quorumOutside()) skip("the nodes of the consensus vote");
  return facts;
}

void awaitHolders(Trial& trial, Cluster& cluster, const std::string& which) {
  std::set<std::uint64_t> running;
  for (const ConsensusNode* node : cluster.running()) running.insert(node->identity().member);
  trial.loop().expect(
      [&] { return requireEngineStatus(cluster.awaitLeader().instance()).holders == running; },
      "the leader to tell that " + which + " hold a lease");
}

}  // namespace

void leases(Trial& trial) {
  const ReportedEngineStatus facts = factsBeforeStart(trial);
  const auto allowed = [](char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-'; };
  if (facts.name.empty() || !std::ranges::all_of(facts.name, allowed))
    breach("the name of the engine is " + inQuotes(facts.name) + "; allowed: a-z, 0-9 and -");
  if (facts.raw.failover == 0) breach("the failover time of the engine is 0");
  Cluster cluster(trial, 3);
  awaitHolders(trial, cluster, "all three members");
  const ReportedEngineStatus running = requireEngineStatus(cluster.awaitLeader().instance());
  if (running.name != facts.name || !running.quorumOutside())
    breach("the name of the engine or CK_ENGINE_QUORUM_OUTSIDE has changed since the start");
  if (running.stopsWrites())
    breach("the cluster commits, and its leader tells the problem " + inQuotes(running.text));
  const int gone = cluster.follower().identity().node;
  cluster.stop(gone);
  awaitHolders(trial, cluster, "only the two members that run");
  cluster.start(gone);
  awaitHolders(trial, cluster, "all three members again");
}

void oneSurvivor(Trial& trial) {
  factsBeforeStart(trial);
  Cluster cluster(trial, 3);
  for (const int survivor : {3, 1})
    runCase([&] {
      cluster.converge();
      const int second = survivor % 3 + 1, third = second % 3 + 1;
      const Circumstance after("after a power cut of all nodes but node " + std::to_string(survivor));
      cluster.cutPower({second, third});
      cluster.write();
      cluster.start(second);
      cluster.start(third);
    });
  cluster.converge();
}

}  // namespace clusterkit::kit::consensus_rules
