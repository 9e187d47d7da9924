// What 409 means. To a request that came before it says that the receiver still works on the first one, as the
// IETF's draft of Idempotency-Key has it and Stripe does it; or else that it wants no event like this.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <mutex>

#include "verdict.hpp"

namespace clusterkit::webhook {

// Keeps since when each event has been answered 409. Time is given. [any]
class Conflicts {
 public:
  // No receiver works for longer on one request: what it says then is no.
  static constexpr std::chrono::nanoseconds kMaxRetryTime = std::chrono::minutes(2);

  // The answer to event `seq`, which an earlier request may have brought when `repeated`.
  Conflict meaningOf(const Answer& answer, std::uint64_t seq, bool repeated, std::uint64_t now);

 private:
  std::mutex mutex_;
  std::map<std::uint64_t, std::uint64_t> since_;  // by seq
};

}  // namespace clusterkit::webhook
