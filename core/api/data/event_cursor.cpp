#include "api/data/event_cursor.hpp"

#include <algorithm>
#include <string>

#include "api/common/subjects.hpp"
#include "http/common/errors.hpp"

namespace clusterkit::http {
namespace {

// Looking at an event that is not wanted costs little; but other clients wait meanwhile.
constexpr int kLooks = 4096;

// All but the last: a gap is not in the journal.
std::span<const std::string_view> journalTypes() { return eventTypes().first(eventTypes().size() - 1); }

std::uint32_t bitOf(std::string_view word) {
  const auto types = journalTypes();
  const auto found = std::find(types.begin(), types.end(), word);
  if (found != types.end()) return std::uint32_t{1} << (found - types.begin());
  std::string allowed;
  for (const std::string_view type : types) allowed += (allowed.empty() ? "" : ", ") + std::string(type);
  throw RequestError(
      ErrorCode::invalid,
      "'types' names '" + std::string(word) + "', which is not a type of event; allowed: " + allowed,
      Applied::no);
}

}  // namespace

EventTypes::EventTypes(std::string_view list) {
  for (;;) {
    const std::size_t end = std::min(list.find(','), list.size());
    bits_ |= bitOf(list.substr(0, end));
    if (end == list.size()) return;
    list.remove_prefix(end + 1);
  }
}

EventCursor::Stop EventCursor::advance(const ClusterState& state, const Take& take) {
  advancedIn_ = state.facts->id;
  const std::uint64_t newest = state.nextEvent.value - 1;
  if (last_.value >= newest) return Stop::AtEnd;
  if (last_.value + 1 < state.oldestEvent().value) return Stop::Missing;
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
