// Events that were under way when the process of a sink died. While there is a suspect, the sink gets one event at a
// time, so that the next death has one event to blame. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>

#include "clusterkit/types.hpp"

namespace clusterkit {

class Suspects {
 public:
  static constexpr std::uint32_t kMostDeaths = 3;  // by one event; then it is given up

  void add(EventSeq seq) { events_[seq].open = true; }
  // It was the only one under way. Returns how often that has happened.
  std::uint32_t blame(EventSeq seq) {
    add(seq);
    return ++events_[seq].deaths;
  }
  // The sink has lived through an attempt, or the event is given up. Earlier deaths still count.
  void dismiss(EventSeq seq) {
    if (const auto found = events_.find(seq); found != events_.end()) found->second.open = false;
  }
  void forgetUpTo(EventSeq seq) { events_.erase(events_.begin(), events_.upper_bound(seq)); }
  bool any() const {
    return std::any_of(events_.begin(), events_.end(), [](const auto& event) { return event.second.open; });
  }

 private:
  struct Suspect {
    bool open = false;
    std::uint32_t deaths = 0;
  };
  std::map<EventSeq, Suspect> events_;
};

}  // namespace clusterkit
