#include "cluster/serving/link_comparison.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {
namespace {

// A worker waits 1 s for a renewal, which may need one more round trip at the leader.
constexpr Duration kMaxRoundTrip = std::chrono::milliseconds(600);
// The gap between the two limits keeps the leadership from moving between similar nodes.
constexpr Duration kQuickRoundTrip = kMaxRoundTrip / 2;
// Random packet loss rarely spares one node and hits another for this many rounds.
constexpr std::size_t kEndedRounds = 5;
constexpr std::size_t kKeptRounds = kEndedRounds + kMaxRoundTrip / LinkComparison::kRoundInterval;

}  // namespace

LinkComparison::LinkComparison(MemberId self, MemberId leader, std::vector<MemberId> witnesses)
    : self_(self), leader_(leader), others_(std::move(witnesses)) {
  std::erase(others_, self_);
}

const std::vector<MemberId>& LinkComparison::beginRound(std::uint64_t number, MonotonicTime now) {
  if (rounds_.size() == kKeptRounds) rounds_.pop_front();
  rounds_.push_back({number, now, {}, {}});
  return others_;
}

void LinkComparison::onReply(MemberId from, std::uint64_t number, MonotonicTime now) {
  const auto round = std::ranges::find(rounds_, number, &Round::number);
  if (round == rounds_.end() || now - round->sentAt > kMaxRoundTrip) return;
  if (std::ranges::count(others_, from) == 0) return;
  round->inTime.insert(from);
  if (now - round->sentAt <= kQuickRoundTrip) round->quick.insert(from);
  if (self_ == leader_ ? isMajority(round->inTime) : from == leader_) leaderPasses_ = true;
}

bool LinkComparison::leaderFails() const { return !leaderPasses_ && rounds_.size() == kKeptRounds; }

bool LinkComparison::offersToLead() const {
  return self_ != leader_ && leaderFails() &&
         std::all_of(rounds_.begin(), rounds_.begin() + kEndedRounds,
                     [this](const Round& round) { return isMajority(round.quick); });
}

bool LinkComparison::isMajority(const std::set<MemberId>& others) const {
  return 2 * (others.size() + 1) > others_.size() + 1;
}

}  // namespace clusterkit
