#include "cluster/codec/backup_hash.hpp"

#include <algorithm>
#include <type_traits>

#include "cluster/codec/event_codec.hpp"

namespace clusterkit {

bool fitsOlderReader(const ClusterState& state, FeatureLevel level, int lastCollection) {
  if (fields::levelOfFields(*state.facts) > level) return false;
  if (state.rebalancePolicy && fields::levelOfFields(*state.rebalancePolicy) > level) return false;
  // An older reader rejects a token with a permission that it does not know.
  for (const auto& token : state.tokens)
    for (const AccessRule& rule : token.value.rules)
      if (fields::levelOfFields(rule) > level) return false;
  // BackupHash drops only the newer fields of a record itself, and a check's origin is nested.
  const auto hasOrigin = [](const ServiceRecord& service) {
    return std::ranges::any_of(service.checks,
                               [](const ServiceCheck& check) { return !check.spec.origin.empty(); });
  };
  for (const auto& entry : state.services)
    if (hasOrigin(*entry.value)) return false;
  for (const auto& entry : state.parkedServices)
    if (hasOrigin(*entry.value.service)) return false;
  const StateHashInput input = hashInputOf(state);  // An empty collection has the hash 0.
  bool usesNewer = false;
  std::size_t next = 0;
  Collections::forEach([&]<class Each>() {
    if (Each::field > lastCollection && input.collections[next] != 0) usesNewer = true;
    ++next;
  });
  return !usesNewer;
}

// The hash of a window is the sum of the hashes of its events.
void BackupHash::noteEvent(EventSeq seq) {
  const std::size_t type = older_.events.typeOf(seq);
  if (!eventTypes()[type].starts_with("node_") && eventTypes()[type] != "service_change") return;
  ClusterEvent event = decodeEvent(older_.events.recordOf(seq));
  const auto hashOfEvent = [&] {
    EventWindow window(older_.facts->seed);
    window.append(seq, type, encodeEvent(event));
    return window.hash();
  };
  eventsHash_ -= hashOfEvent();
  if (auto* join = std::get_if<NodeJoin>(&event.body)) join->node = withoutNewerFields(join->node);
  if (auto* rejoin = std::get_if<NodeRejoin>(&event.body)) rejoin->node = withoutNewerFields(rejoin->node);
  if (auto* leave = std::get_if<NodeLeave>(&event.body)) leave->node = withoutNewerFields(leave->node);
  if (auto* change = std::get_if<ServiceChange>(&event.body)) change->previousNode.clear();
  eventsHash_ += hashOfEvent();
}

std::uint64_t BackupHash::value() const {
  StateHashInput input = hashInputOf(older_);
  std::size_t next = 0;
  Collections::forEach([&]<class Each>() {
    if (std::is_same_v<std::decay_t<decltype(Each::member)>, EventWindow ClusterState::*>)
      input.collections[next] = eventsHash_;
    ++next;
  });
  return stateHash(input);
}

}  // namespace clusterkit
