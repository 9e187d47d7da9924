// The terms in which polls and streams say what they wait for, and in which a server learns what has changed.
// A subject is any text on which the two sides agree. The types are plain values.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace clusterkit::http {

// An Interest lists the subjects whose changes concern a waiter. An empty one is concerned by every signal.
struct Interest {
  std::vector<std::string> subjects = {};
  std::vector<std::string> prefixes = {};  // Each stands for all subjects that begin with it.

  friend bool operator==(const Interest&, const Interest&) = default;
};

// A FeedPosition is the number of the newest event. Numbers of different histories cannot be compared.
struct FeedPosition {
  std::uint64_t history = 0;
  std::uint64_t event = 0;
};

// No subject of a waiter has changed after `from`, up to and including the event `to` of the same history.
struct QuietSpan {
  FeedPosition from;
  std::uint64_t to = 0;

  // Returns the event to which a cursor at `cursor` may move without missing anything.
  std::uint64_t pass(FeedPosition cursor) const {
    const bool isInside = cursor.history == from.history && cursor.event >= from.event;
    return isInside ? std::max(cursor.event, to) : cursor.event;
  }
};

// Changes says what has happened since the previous signal. By default it concerns every waiter.
struct Changes {
  bool concernsAll = true;  // It must be set if the history of `position` differs from the previous one.
  std::vector<std::string> subjects = {};
  std::optional<FeedPosition> position = {};
};

// A ChangeFeed finds out what a signal is about. It is called by one signalling thread at a time.
class ChangeFeed {
 public:
  virtual ~ChangeFeed() = default;
  // Returns the changes since the previous call. After forget(), and at first, they concern every waiter.
  virtual Changes next() = 0;
  // Called instead of next() while nobody waits.
  virtual void forget() = 0;
};

}  // namespace clusterkit::http
