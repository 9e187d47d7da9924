// Decides what a hook sink does after a delivery has ended. The function is pure; HookSink carries its
// decision out. README.md has the guarantees that it keeps.
#pragma once

#include <cstdint>

#include "events/sink_port.hpp"

namespace clusterkit {

// DeliveryFacts is what the sink knows when the response to a delivery arrives.
struct DeliveryFacts {
  std::uint32_t attempt = 1;
  std::uint32_t earlierDeaths = 0;  // The event was already blamed for this many deaths of the process.
  bool sinkRuns = true;             // It is false if the sink has stopped or failed, or no longer leads.
  bool skippedByOperator = false;
  bool isTrackedOrder = false;  // The event tells this node's data hook to copy, and the cluster repeats it.
  bool isRejoinGap = false;     // The event is the gap with which a sink begins after its node has rejoined.
  bool filterOmitsGaps = false;
  bool hasPostponedGap = false;
};

struct AfterDelivery {
  enum class Action : std::uint8_t {
    Finish,           // The event was delivered.
    LeaveForNextRun,  // The next run or the next leader delivers the event again.
    PutBack,          // The event is delivered again soon, and this was none of its attempts.
    PassOrder,        // The cursor passes the failed order.
    GiveUp,           // The event is not tried again, and may become a dead letter.
    // After the next two, DeliverySchedule still gives the event up if it has used all its attempts.
    Retry,        // The event is tried again, and later events of its lane wait.
    PostponeGap,  // The gap is tried again, and later events pass it.
  };
  // Each value but Unchanged names the function of Suspects to call for the event.
  enum class Suspicion : std::uint8_t { Unchanged, Dismiss, Add, Blame };

  Action action = Action::Finish;
  Suspicion suspicion = Suspicion::Unchanged;
  bool isLethal = false;       // The event has ended the sink's process too often.
  bool isOptionalGap = false;  // The event is a gap that is postponed if it keeps failing.

  friend bool operator==(const AfterDelivery&, const AfterDelivery&) = default;
};

AfterDelivery decideAfterDelivery(const SinkAnswer& answer, const DeliveryFacts& facts);

}  // namespace clusterkit
