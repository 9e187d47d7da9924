#include "cluster/codec/event_codec.hpp"

#include <stdexcept>

#include "cluster/codec/event_tables.hpp"

namespace clusterkit {
namespace {

std::shared_ptr<const ClusterEvent> eventWithId(const ClusterState& state, std::string_view record) {
  auto event = std::make_shared<ClusterEvent>(decodeEvent(record));
  event->id = eventId(state.facts->idAt(event->seq), event->seq);
  return event;
}

}  // namespace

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
  return state.events.contains(seq) ? eventWithId(state, state.events.recordOf(seq)) : nullptr;
}

std::shared_ptr<const ClusterEvent> findRetainedEvent(const ClusterState& state, EventSeq seq) {
  if (state.events.contains(seq)) return findEvent(state, seq);
  const OlderEvent* older = state.olderEvents.find(BigEndianKey(seq));
  return older != nullptr ? eventWithId(state, older->record) : nullptr;
}

}  // namespace clusterkit
