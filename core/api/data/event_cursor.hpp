// Where one watcher is in the event journal, and what of it it wants to hear. It holds no state and no
// events: it looks into the published state of the moment.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

#include "cluster/model/state.hpp"
#include "http/server/interest.hpp"

namespace clusterkit::http {

// A set of event types; empty means all.
class EventTypes {
 public:
  EventTypes() = default;
  // "node_join,node_leave". Throws RequestError for a word that is no type of event in the journal.
  explicit EventTypes(std::string_view list);

  // `type`: its place in eventTypes().
  bool contains(std::size_t type) const { return bits_ == 0 || (bits_ >> type & 1) != 0; }
  bool all() const { return bits_ == 0; }
  // Returns the number from which on `state` has every event of these types.
  EventSeq oldestIn(const ClusterState& state) const;

 private:
  std::uint32_t bits_ = 0;
  bool onlyRare_ = false;
};

class EventCursor {
 public:
  // Behind `last`: the first event it gives is a later one.
  EventCursor(EventSeq last, EventTypes types) : last_(last), types_(types) {}

  enum class Stop : std::uint8_t {
    AtEnd,    // all that there is was looked at
    Midway,   // `take` wanted no more, or enough was passed over for one time
    Missing,  // the next event is not in the history any more; nothing was looked at
  };
  // Gives events of its types in order until `take` returns false; that one counts as taken.
  using Take = std::function<bool(EventSeq)>;
  Stop advance(const ClusterState& state, const Take& take);

  // These two do the work of their namesakes in Waiting.
  void describe(Interest& interest) const;
  void skip(const QuietSpan& quiet) { last_ = EventSeq(quiet.pass({advancedIn_.value, last_.value})); }

  EventSeq last() const { return last_; }  // the last event looked at, of whatever type
  const EventTypes& types() const { return types_; }

 private:
  EventSeq last_;
  EventTypes types_;
  ClusterId advancedIn_;  // This is the cluster of the last advance().
};

}  // namespace clusterkit::http
