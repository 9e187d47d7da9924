// Which event a hook sink gets next, and when: pure, time is given. Knows nothing of threads or plugins.
//
// Events are begun in the order of their numbers. With a concurrency of 1 each waits for the one before it.
// Above 1 they are ordered within their lane: events of one partition, key or service are one lane each, what
// concerns the cluster as a whole is one lane together. What failed keeps its place: later events of its lane
// wait.
//
// Memory is bounded by the window: events begun, or waiting behind one that is. Everything else stays where
// it is, in the replicated state or the backlog. What neither has becomes one Gap event in its place.
//
// The gap of a rejoin can be postponed: the cursor passes it, and it is retried beside the later events.
// Those show whether the receiver is down, or only cannot handle the gap. Until one of them is done, the gap
// goes first whenever one is due. After that, the gap is retried with its own backoff.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cluster/model/sink_cursor.hpp"
#include "cluster/model/state.hpp"
#include "events/backlog/sink_backlog.hpp"
#include "events/sink_rules.hpp"

namespace clusterkit {

using DeliveryId = Number<struct DeliveryTag>;  // of one attempt; never used twice

struct Delivery {
  DeliveryId id;
  std::shared_ptr<const ClusterEvent> event;
  std::uint32_t attempt = 1;
};

class DeliverySchedule {
 public:
  enum class Fate : std::uint8_t { Retried, GivenUp };

  // This reads events that the state has dropped, as SinkBacklog::next() does. Without it, they are lost.
  using OlderEvents = std::function<std::optional<SinkBacklog::Step>(EventSeq after)>;

  explicit DeliverySchedule(DeliveryRules rules, const SinkCursor& cursor = {}, OlderEvents older = {});

  // At most `room` deliveries to begin now. The state's numbers never fall.
  std::vector<Delivery> next(const ClusterState& state, MonotonicTime now, std::size_t room);
  // With a concurrency of 1, begins the event that follows those in progress, for the same batch. Returns
  // nothing if there is none yet, or if it is a gap.
  std::optional<Delivery> nextOfBatch(const ClusterState& state);
  // Makes the oldest event that has failed due at once, and returns its number. Returns 0 if none has failed.
  EventSeq hurryFailed(MonotonicTime now);

  // The event of this delivery is done with. False: the delivery is not known (any more), nothing changes.
  bool finish(DeliveryId id);
  // It failed. Retried: next() gives it again, not before `retryAfter`. GivenUp: its attempts are used up; it
  // stays where it is until finish() or retry().
  Fate fail(DeliveryId id, MonotonicTime now, Duration retryAfter);
  // Works like fail() for a gap that begins at event 1, and postpones that gap if it is retried.
  Fate postponeGap(DeliveryId id, MonotonicTime now, Duration retryAfter);
  void retry(DeliveryId id, MonotonicTime now, Duration retryAfter);
  // It was not begun after all: next() gives it again after this time, as the same attempt.
  void putBack(DeliveryId id, MonotonicTime now, Duration after);

  // Goes on from there, forwards or back. What is under way is waited for, its results count for nothing.
  void moveTo(const SinkCursor& cursor);
  // Replaces the events before `first` with one gap. A cursor beyond 0 means that an earlier run has
  // postponed this gap, which then ends at the cursor at the latest. Call it before the first next().
  void addGapBefore(const ClusterState& state, EventSeq first);
  bool hasPostponedGap() const { return postponed_.has_value(); }

  // Done: all up to `delivered`, and those that `above` names.
  SinkCursor cursor() const;
  EventSeq delivered() const;
  std::size_t running() const { return running_.size() + orphans_.size(); }
  // When next() may have more without a new state or result; max() when not.
  MonotonicTime nextWake() const;
  // Attempts that the event at the head has had; 0 when none is pending.
  std::uint32_t headAttempts() const;
  // Returns the number of those attempts that have failed.
  std::uint32_t headFailures() const;
  // Returns the type of that event, or an empty string if none is pending.
  std::string_view headType() const;
  // Returns true if events of this type pass the filter.
  bool wants(std::string_view type) const;
  // Returns true if this event, which the state must have, passes the filter by its type and its subject.
  bool wants(const ClusterState& state, EventSeq seq) const;

 private:
  enum class Step : std::uint8_t { Waiting, Running, GivenUp, Done };
  struct Pending {
    std::shared_ptr<const ClusterEvent> event;
    EventSeq begin;  // of a gap: its first; else the event's own number
    std::string lane;
    std::uint32_t attempts = 0;
    MonotonicTime notBefore{};
    Step step = Step::Waiting;
  };
  using Queue = std::map<EventSeq, Pending>;
  struct PostponedGap {
    Pending gap;
    bool yields = false;         // The gap has just failed, so it is the turn of the later events.
    MonotonicTime quietUntil{};  // The receiver has asked for a pause, which applies to all events.
    bool isOvertaken = false;    // A later event is done.
  };

  void scan(const ClusterState& state, std::size_t window);
  bool scanDropped(const ClusterState& state);
  void admitWanted(std::shared_ptr<const ClusterEvent> event);
  Delivery start(EventSeq seq, Pending& pending);
  void admit(EventSeq seq, std::shared_ptr<const ClusterEvent> event, EventSeq begin);
  std::string laneOf(const ClusterEvent& event) const;
  std::size_t window() const;
  Duration pauseAfter(std::uint32_t attempts) const;
  Pending* underWay(DeliveryId id);
  void dropDone();
  MonotonicTime nextEventDue() const;
  MonotonicTime postponedGapDue() const;
  bool servePostponedGap(MonotonicTime now, std::vector<Delivery>& out);

  DeliveryRules rules_;
  OlderEvents older_;
  EventSeq scanned_;              // all up to here were looked at
  std::set<EventSeq> doneAbove_;  // of an earlier life, not yet reached by scanned_
  Queue pending_;
  std::optional<PostponedGap> postponed_;
  std::map<DeliveryId, EventSeq> running_;
  std::set<DeliveryId> orphans_;  // begun before moveTo() and not answered yet
  DeliveryId lastId_;
};

}  // namespace clusterkit
