#include "cluster/apply/restored_state.hpp"

#include <algorithm>

#include "base/cluster_generation.hpp"
#include "cluster/apply/apply.hpp"
#include "cluster/apply/apply_step.hpp"
#include "cluster/codec/collections.hpp"

namespace clusterkit {

namespace {

// For sessions that began after the copy was made, which it knows nothing of.
constexpr Duration kLeastLockWait = std::chrono::minutes(1);

// Its members ran older versions, and none of them goes on: nobody has to agree.
void raiseLevel(ClusterState& state, FeatureLevel level) {
  std::vector<EventBody> untold;
  ApplyStep step{state, state.appliedIndex, state.appliedTerm, state.lastStamp, untold};
  applyBody(step, RaiseLevel{level});
}

Duration lockWaitFor(const ClusterState& state) {
  Duration wait = std::max({kLeastLockWait, state.longestLease, state.lockWait});
  for (const auto& session : state.sessions) wait = std::max(wait, session.value.spec.lease());
  return wait;
}

}  // namespace

ClusterState restoredState(ClusterState state, const NewLife& life) {
  if (!state.exists()) throw NotRestorable("there is no cluster in it");
  raiseLevel(state, life.options.keepsLevel ? kOldestLiveLevel : kNewestLevel);
  const Duration lockWait = life.options.lockWait.value_or(lockWaitFor(state));
  const std::uint64_t missed = possiblyMissed(state.lastStamp, life.now);
  Command recovery;
  recovery.stamp = life.now;
  recovery.body =
      RecoverCluster{state.facts->id, life.cluster, life.survivor, missed, lockWait, life.options.keepsNodes};
  const LogIndex index(std::max(state.appliedIndex, life.after).value + missed);
  const Term term(std::max(state.appliedTerm, life.above).value + 1);
  state.nextEvent.value += missed;
  // Events may be missing after these, and a history has no gaps.
  state.events = EventWindow(state.facts->seed);
  state.olderEvents = PersistentMap<OlderEvent>(state.facts->seed);
  StateBuilder builder(std::move(state));
  if (const Outcome outcome = builder.apply(index, term, recovery); !outcome.applied())
    throw NotRestorable(outcome.message);
  return builder.state();
}

ClusterState asUnrelatedCluster(ClusterState state, std::uint64_t random) {
  ClusterFacts facts = *state.facts;
  facts.id = foundingId(sameCluster(foundingId(random), facts.id) ? ~random : random);
  state.facts = std::make_shared<const ClusterFacts>(facts);
  const auto nodes = state.nodes;
  for (const auto& entry : nodes) {
    NodeRecord node = *entry.value;
    node.spec.httpAddress = "127.0.0.1:1";  // The node announces its own address when it starts.
    const auto record = std::make_shared<const NodeRecord>(std::move(node));
    put(state.nodes, facts.seed, record);
    state.nodesByMember.set(BigEndianKey(record->spec.member), record, 0);
  }
  return state;
}

}  // namespace clusterkit
