#include "cluster/serving/link_comparison.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {
namespace {

// Beyond the default health.timeout, the leader suspects every node, and none can renew its primary lease.
// A worker's renewal, which may need two round trips within 1 s, fails there too.
constexpr Duration kMaxRoundTrip = std::chrono::milliseconds(500);
// The gap between the two limits keeps the leadership from moving between similar nodes.
constexpr Duration kQuickRoundTrip = kMaxRoundTrip / 2;
// TCP retransmits after 200 ms or more, so a round trip that is this much slower than the best shows loss.
constexpr Duration kRetransmissionDelay = std::chrono::milliseconds(180);
constexpr std::size_t kEndedRounds = 5;
// A lossy link passes some rounds, so one pass proves little, and a few misses count against it.
constexpr std::size_t kMinPassedRounds = 3, kMaxMissedRounds = 1;
// One TCP backoff fails many rounds to the leader, so a follower that has seen loss needs more evidence.
constexpr std::size_t kRoundsAfterLoss = 20;
constexpr std::size_t kKeptRounds = kEndedRounds + kMaxRoundTrip / LinkComparison::kRoundInterval + 1;

}  // namespace

LinkComparison::LinkComparison(MemberId self, MemberId leader, std::vector<MemberId> witnesses)
    : self_(self), leader_(leader), others_(std::move(witnesses)) {
  std::erase(others_, self_);
}

const std::vector<MemberId>& LinkComparison::beginRound(std::uint64_t number, MonotonicTime now) {
  if (rounds_.size() == kKeptRounds) rounds_.pop_front();
  rounds_.push_back({number, now, {}, {}});
  // The round before the previous one is older than kQuickRoundTrip.
  if (rounds_.size() > 2) evaluateRound(rounds_[rounds_.size() - 3]);
  return others_;
}

void LinkComparison::onReply(MemberId from, std::uint64_t number, MonotonicTime now) {
  const auto round = std::ranges::find(rounds_, number, &Round::number);
  if (round == rounds_.end() || now - round->sentAt > kMaxRoundTrip) return;
  if (std::ranges::count(others_, from) == 0) return;
  round->inTime.insert(from);
  if (!round->majorityAfter && isMajority(round->inTime)) round->majorityAfter = now - round->sentAt;
}

bool LinkComparison::leaderPasses() const { return rounds_.size() >= kMinPassedRounds && leaderLinksWork(0); }

bool LinkComparison::leaderFails() const {
  return rounds_.size() == kKeptRounds && !leaderLinksWork(kMaxMissedRounds);
}

bool LinkComparison::leaderLinksWork(std::size_t maxMissed) const {
  std::set<MemberId> reached;
  for (const MemberId other : others_) {
    std::size_t missed = 0;
    for (std::size_t i = 0; i < std::min(rounds_.size(), kEndedRounds); ++i)
      if (!rounds_[i].inTime.contains(other)) ++missed;
    if (missed <= maxMissed) reached.insert(other);
  }
  return self_ == leader_ ? isMajority(reached) : reached.contains(leader_);
}

bool LinkComparison::offersToLead() const { return self_ != leader_ && leaderFails() && roundsInDoubt_ == 0; }

void LinkComparison::evaluateRound(const Round& round) {
  const Duration time = round.majorityAfter.value_or(kMaxRoundTrip);
  best_ = std::min(best_, time);
  if (time > kQuickRoundTrip || time - best_ >= kRetransmissionDelay)
    roundsInDoubt_ = kRoundsAfterLoss;
  else if (roundsInDoubt_ > 0)
    --roundsInDoubt_;
}

bool LinkComparison::isMajority(const std::set<MemberId>& others) const {
  return 2 * (others.size() + 1) > others_.size() + 1;
}

}  // namespace clusterkit
