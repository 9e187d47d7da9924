#include "cluster/quota/older_events.hpp"

#include <string>

namespace clusterkit {
namespace {

template <class... Event>
std::uint32_t typeBits() {
  return ((std::uint32_t{1} << EventBody(Event{}).index()) | ...);
}

}  // namespace

// A cluster_health_change is not rare, because a single partition can cause one.
bool isRareEvent(std::size_t type) {
  static const std::uint32_t rare = typeBits<NodeJoin, NodeRejoin, NodeLeave, LeaderChange, RebalanceStart,
                                             RebalanceComplete, AdminAction>();
  return (rare >> type & 1) != 0;
}

EventSeq oldestRareEvent(const ClusterState& state) {
  const auto* first = state.olderEvents.first();
  return first != nullptr ? EventSeq(BigEndianKey::read(first->key)) : state.oldestEvent();
}

bool keepAsOlderEvent(ClusterState& state, EventSeq seq, std::size_t type, std::string_view record) {
  return state.level >= kOlderEventsLevel && isRareEvent(type) &&
         state.olderEvents.set(BigEndianKey(seq), {type, std::string(record)},
                               sipHash(state.facts->seed, record), record.size());
}

void dropOldestEvent(ClusterState& state) {
  const EventSeq seq = state.events.oldest();
  if (keepAsOlderEvent(state, seq, state.events.typeOf(seq), state.events.recordOf(seq))) {
    PersistentMap<OlderEvent>& older = state.olderEvents;
    while (older.size() > kMaxOlderEvents || older.weight() > kMaxOlderEventBytes)
      older.erase(BigEndianKey(oldestRareEvent(state)));
  }
  state.events.dropOldest();
}

}  // namespace clusterkit
