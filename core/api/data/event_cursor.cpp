#include "api/data/event_cursor.hpp"

#include <algorithm>
#include <string>

#include "api/common/subjects.hpp"
#include "cluster/quota/older_events.hpp"
#include "http/common/errors.hpp"

namespace clusterkit::http {
namespace {

// Looking at an event that is not wanted costs little; but other clients wait meanwhile.
constexpr int kLooks = 4096;

// All but the last: a gap is not in the journal.
std::span<const std::string_view> journalTypes() { return eventTypes().first(eventTypes().size() - 1); }

std::size_t typeOf(std::string_view word) {
  const auto types = journalTypes();
  const auto found = std::find(types.begin(), types.end(), word);
  if (found != types.end()) return static_cast<std::size_t>(found - types.begin());
  std::string allowed;
  for (const std::string_view type : types) allowed += (allowed.empty() ? "" : ", ") + std::string(type);
  throw RequestError(
      ErrorCode::invalid,
      "'types' names '" + std::string(word) + "', which is not a type of event; allowed: " + allowed,
      Applied::no);
}

}  // namespace

EventTypes::EventTypes(std::string_view list) : onlyRare_(true) {
  for (;;) {
    const std::size_t end = std::min(list.find(','), list.size());
    const std::size_t type = typeOf(list.substr(0, end));
    bits_ |= std::uint32_t{1} << type;
    onlyRare_ = onlyRare_ && isRareEvent(type);
    if (end == list.size()) return;
    list.remove_prefix(end + 1);
  }
}

EventSeq EventTypes::oldestIn(const ClusterState& state) const {
  return onlyRare_ ? oldestRareEvent(state) : state.oldestEvent();
}

EventCursor::Stop EventCursor::advance(const ClusterState& state, const Take& take) {
  advancedIn_ = state.facts->id;
  const std::uint64_t newest = state.nextEvent.value - 1;
  if (last_.value >= newest) return Stop::AtEnd;
  if (last_.value + 1 < types_.oldestIn(state).value) return Stop::Missing;
  if (const EventSeq beforeWindow(state.oldestEvent().value - 1); last_ < beforeWindow) {
    for (auto older = state.olderEvents.after(BigEndianKey(last_)); older; ++older) {
      last_ = EventSeq(BigEndianKey::read(older->key));
      if (types_.contains(older->value.type) && !take(last_)) return Stop::Midway;
    }
    last_ = beforeWindow;
  }
  for (int looks = 0; looks < kLooks && last_.value < newest; ++looks) {
    last_ = EventSeq(last_.value + 1);
    if (types_.contains(state.events.typeOf(last_)) && !take(last_)) return Stop::Midway;
  }
  return last_.value < newest ? Stop::Midway : Stop::AtEnd;
}

void EventCursor::describe(Interest& interest) const {
  if (types_.all()) return interest.prefixes.push_back(subjectOf(Topic::Event));
  for (std::size_t type = 0; type < journalTypes().size(); ++type)
    if (types_.contains(type)) interest.subjects.push_back(eventTypeSubject(type));
}

}  // namespace clusterkit::http
