#include "cluster/codec/event_codec.hpp"

#include <stdexcept>

#include "cluster/codec/event_tables.hpp"

namespace clusterkit {

std::string encodeEvent(const ClusterEvent& event) {
  if (std::holds_alternative<Gap>(event.body))
    throw std::logic_error("a gap is told by a reader and has no record");
  return EventRecord::encode(event, event.body);
}

bool readEvent(std::string_view record, ClusterEvent& out) {
  return EventRecord::decode(record, out, out.body);
}

ClusterEvent decodeEvent(std::string_view record) {
  ClusterEvent event;
  if (!readEvent(record, event)) throw std::logic_error("an event's own record cannot be read");
  return event;
}

std::shared_ptr<const ClusterEvent> findEvent(const ClusterState& state, EventSeq seq) {
  if (!state.events.contains(seq)) return nullptr;
  auto event = std::make_shared<ClusterEvent>(decodeEvent(state.events.recordOf(seq)));
  event->id = eventId(state.facts->idAt(seq), seq);
  return event;
}

}  // namespace clusterkit
