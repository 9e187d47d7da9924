#include "parts/leadership_transfer.hpp"

#include <algorithm>
#include <utility>

#include "quorum.hpp"

namespace clusterkit::raft {

// The target needs a sync to catch up, one for its own vote, and one of another voter.
void LeadershipTransfer::begin(MonotonicTime now, const Request& request, Duration commitTime) {
  request_ = request;
  begunAt_ = now;
  deadline_ = now + std::clamp(4 * commitTime, timeout_, 10 * timeout_);
  timeoutNowSent_ = false;
}

bool LeadershipTransfer::tryTellTarget(const Followers& followers, LogIndex lastIndex) {
  if (!isActive() || timeoutNowSent_) return false;
  const auto found = followers.find(request_.to);
  timeoutNowSent_ = found != followers.end() && found->second.matchIndex >= lastIndex;
  return timeoutNowSent_;
}

// After one election timeout, there are two reasons to resign (the plugin's README.md, "Decisions").
bool LeadershipTransfer::isStuck(MonotonicTime now, const Configuration& configuration,
                                 const Followers& followers, LogIndex lastIndex) const {
  if (now - begunAt_ < timeout_) return false;
  const auto responds = [&](MemberId id) { return now - followers.at(id).lastContact < timeout_; };

  // If the last entry has not reached a majority, nobody is served by keeping the leadership. A follower that
  // is only waiting for its own disk counts as reached, because that is not this leader's fault.
  const auto isReached = [&](MemberId id) {
    if (id == self_) return true;
    const Progress& p = followers.at(id);
    const bool waitsForItsDisk = p.receivedIndex > p.matchIndex && responds(id);
    const bool hasLastEntry = std::max(p.matchIndex, p.receivedIndex) >= lastIndex;
    return waitsForItsDisk || hasLastEntry;
  };
  if (!hasQuorum(configuration, isReached)) return true;

  // A client that has named no target wants any other leader, so it is enough that the target has gone
  // silent.
  const bool clientWantsAnyLeader = request_.handle && !request_.isNamed;
  return clientWantsAnyLeader && now >= deadline_ && !responds(request_.to);
}

void LeadershipTransfer::noteLeader(MemberId leader, Ready& ready) {
  const bool reached = request_.isNamed ? leader == request_.to : leader != self_;
  end(reached ? OutcomeCode::Ok : OutcomeCode::Timeout, ready);
}

void LeadershipTransfer::end(OutcomeCode code, Ready& ready) {
  if (const auto handle = std::exchange(request_, {}).handle) ready.finish(*handle, code);
}

}  // namespace clusterkit::raft
