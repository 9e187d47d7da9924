// Stores a user event, and drops the oldest one if there are too many.
#include "cluster/apply/apply_step.hpp"
#include "cluster/codec/collections.hpp"

namespace clusterkit {

Outcome applyBody(ApplyStep& step, const FireUserEvent& command) {
  if (command.event.name.empty()) return refused(OutcomeCode::InvalidArgument, "an event needs a name");
  if (bytesOf(command.event) > kMaxUserEventBytes)
    return refused(OutcomeCode::ValueTooLarge, "an event may have 4 KiB, with its name and filters");
  PersistentMap<UserEvent>& events = step.state.userEvents;
  UserEvent event = command.event;
  event.firedAt = step.index;
  put(events, step.seed(), event);
  if (events.size() > kKeptUserEvents) events.erase(std::string(events.from("")->key));
  return {};
}

}  // namespace clusterkit
