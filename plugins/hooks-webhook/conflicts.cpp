#include "conflicts.hpp"

namespace clusterkit::webhook {

Conflict Conflicts::meaningOf(const Answer& response, std::uint64_t seq, bool repeated, std::uint64_t now) {
  const std::lock_guard lock(mutex_);
  if (response.status == 409 && repeated) {
    const std::uint64_t since = since_.emplace(seq, now).first->second;
    if (now - since < static_cast<std::uint64_t>(kMaxRetryTime.count())) return Conflict::StillWorks;
  }
  since_.erase(seq);
  return Conflict::Refusal;
}

}  // namespace clusterkit::webhook
