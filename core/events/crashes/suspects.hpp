// The events that were being delivered when the process of a sink died.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>

#include "clusterkit/types.hpp"

namespace clusterkit {

// Suspects tracks those events for one sink. While there is a suspect, the sink gets one event at a time, so
// that the next death can be blamed on a single event. The class is pure and not thread-safe.
class Suspects {
 public:
  // An event is given up when it has been blamed for this many deaths.
  static constexpr std::uint32_t kMaxDeaths = 3;

  // Marks the event as a suspect without blaming it.
  void add(EventSeq seq) { events_[seq].open = true; }
  // Records that the process died while only this event was being delivered.
  void blame(EventSeq seq) {
    add(seq);
    ++events_[seq].deaths;
  }
  // Returns how often the event has been blamed.
  std::uint32_t deaths(EventSeq seq) const {
    const auto found = events_.find(seq);
    return found != events_.end() ? found->second.deaths : 0;
  }
  // Clears the suspicion, because the sink survived an attempt or the event was given up. Earlier deaths
  // still count if the event is blamed again.
  void dismiss(EventSeq seq) {
    if (const auto found = events_.find(seq); found != events_.end()) found->second.open = false;
  }
  // Forgets all events up to and including `seq`, with their deaths.
  void forgetUpTo(EventSeq seq) { events_.erase(events_.begin(), events_.upper_bound(seq)); }
  // Returns true if some event is a suspect and has not been dismissed.
  bool any() const {
    return std::any_of(events_.begin(), events_.end(), [](const auto& event) { return event.second.open; });
  }

 private:
  struct Suspect {
    // This is true from add() or blame() until dismiss().
    bool open = false;
    std::uint32_t deaths = 0;
  };
  std::map<EventSeq, Suspect> events_;
};

}  // namespace clusterkit
