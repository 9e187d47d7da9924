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
  told_ = false;
}

bool LeadershipTransfer::tryTellTarget(const Followers& followers, LogIndex lastIndex) {
  if (!isActive() || told_) return false;
  const auto found = followers.find(request_.to);
  told_ = found != followers.end() && found->second.matchIndex >= lastIndex;
  return told_;
}

// If the last entry has not reached a majority within a whole timeout, nobody is served by keeping the lead.
// A client that has named no target wants any other leader, so it is enough that the target has gone silent.
bool LeadershipTransfer::isStuck(MonotonicTime now, const Configuration& configuration,
                                 const Followers& followers, LogIndex lastIndex) const {
  if (now - begunAt_ < timeout_) return false;
  const auto responds = [&](MemberId id) { return now - followers.at(id).lastContact < timeout_; };
  const auto receives = [&](MemberId id) {
    if (id == self_) return true;
    const Progress& p = followers.at(id);
    const bool waitsForItsDisk = p.receivedIndex > p.matchIndex && responds(id);
    return waitsForItsDisk || std::max(p.matchIndex, p.receivedIndex) >= lastIndex;
  };
  if (!hasQuorum(configuration, receives)) return true;
  return request_.handle && !request_.isNamed && now >= deadline_ && !responds(request_.to);
}

void LeadershipTransfer::noteLeader(MemberId leader, Ready& ready) {
  const bool reached = request_.isNamed ? leader == request_.to : leader != self_;
  end(reached ? OutcomeCode::Ok : OutcomeCode::Timeout, ready);
}

void LeadershipTransfer::end(OutcomeCode code, Ready& ready) {
  if (const auto handle = std::exchange(request_, {}).handle) ready.finish(*handle, code);
}

}  // namespace clusterkit::raft
