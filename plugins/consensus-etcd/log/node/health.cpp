#include "log/node/health.hpp"

namespace clusterkit::etcd {

void Health::note(Call call, const Response& response, MonotonicTime now) {
  if (response.outcome == Outcome::NotDone || response.outcome == Outcome::Unknown) {
    if (!failingSince_) failingSince_ = now;
    failure_ = {response.noQuorum ? CK_PROBLEM_NO_QUORUM : CK_PROBLEM_UNREACHABLE, response.text};
    return;
  }
  failingSince_.reset();
  Refusal& denied = denied_[static_cast<std::size_t>(call)];
  if (response.outcome == Outcome::Denied) {
    denied = {now + lease_ / 2, response.text};
    return;
  }
  contactAt_ = now;
  denied = {};
  if (response.outcome == Outcome::Full)
    full_ = {now + lease_ / 2, response.text};
  else if (response.outcome == Outcome::Done && (call == Call::Put || call == Call::Grant))
    full_ = {};
}

std::optional<Problem> Health::whyAway(MonotonicTime now, Duration timeout) const {
  const Refusal& denied = denied_[static_cast<std::size_t>(Call::Read)];
  if (failingSince_ && (!contactAt_ || now - *failingSince_ >= timeout)) return failure_;
  if (now < denied.until) return Problem{CK_PROBLEM_DENIED, denied.text};
  return std::nullopt;
}

std::optional<Problem> Health::whyDenied(MonotonicTime now) const {
  for (const Refusal& denied : denied_)
    if (now < denied.until) return Problem{CK_PROBLEM_DENIED, denied.text};
  return std::nullopt;
}

std::optional<Problem> Health::whyFull(MonotonicTime now) const {
  if (now >= full_.until) return std::nullopt;
  return Problem{CK_PROBLEM_FULL, full_.text};
}

}  // namespace clusterkit::etcd
