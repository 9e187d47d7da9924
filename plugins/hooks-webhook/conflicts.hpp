// Interprets the HTTP status 409. For a repeated request it means that the receiver is still processing the
// first one, as in the IETF draft on Idempotency-Key and in Stripe's API. Otherwise it means that the
// receiver refuses the event.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <mutex>

#include "verdict.hpp"

namespace clusterkit::webhook {

// Remembers since when each event has been answered with 409. Thread-safe.
class Conflicts {
 public:
  // No receiver processes one request for longer than this. A later 409 counts as a refusal.
  static constexpr std::chrono::nanoseconds kMaxRetryTime = std::chrono::minutes(2);

  // Classifies the response to event `seq`. `repeated` says that an earlier request may have delivered the
  // event, and `now` is in nanoseconds. Returns Refusal for every status other than 409, and forgets the
  // event then.
  Conflict meaningOf(const Answer& response, std::uint64_t seq, bool repeated, std::uint64_t now);

 private:
  std::mutex mutex_;
  std::map<std::uint64_t, std::uint64_t> since_;  // The time of the first 409, by `seq`.
};

}  // namespace clusterkit::webhook
