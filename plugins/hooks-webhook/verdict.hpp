// What a receiver's answer means for the event. Pure.
#pragma once

#include <clusterkit/sink.hpp>
#include <string>

namespace clusterkit::webhook {

struct Answer {
  int status = 0;
  std::string retryAfter;  // the header, empty if there was none
  std::string body = {};   // the start of a refusal's body
};

// The longest wait that a receiver can ask for.
inline constexpr std::chrono::hours kLongestRetryAfter{1};

// Retry-After (RFC 9110, 10.2.3): seconds, or an HTTP date. Zero when it is neither or in the past.
std::chrono::milliseconds waitAskedFor(const std::string& retryAfter, std::int64_t wallSeconds);

enum class Conflict : std::uint8_t { Refusal, StillWorks };  // what 409 means

// Returns the start of `body` as one line. A receiver may echo the request, so each longer word of `secrets`
// is replaced.
std::string excerptOf(std::string body, const std::vector<std::string>& secrets);

// 2xx: done. 401, 403, 404, 408, 425, 429 and 5xx: again, not before Retry-After; 409 too while the receiver still works.
// Other 4xx, and 3xx: never. Anything else is no answer to a POST and is tried again. `who` is named in the
// text.
Verdict verdictOf(const Answer& answer, const std::string& who, std::int64_t wallSeconds,
                  Conflict conflict = Conflict::Refusal);

// Returns the verdict that 503 gets, whatever the status is.
Verdict retryVerdictOf(const Answer& answer, const std::string& who, std::int64_t wallSeconds);

}  // namespace clusterkit::webhook
