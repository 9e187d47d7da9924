#include "parts/read_rounds.hpp"

#include <algorithm>
#include <functional>
#include <tuple>

#include "quorum.hpp"

namespace clusterkit::raft {
namespace {

constexpr int kAskAllDivisor = 5;  // All voters are asked after this fraction of a heartbeat interval.

void moveExpired(MonotonicTime now, std::vector<PendingRead>& from, std::vector<PendingRead>& to) {
  std::erase_if(from, [&](const PendingRead& read) {
    if (now < read.deadline) return false;
    to.push_back(read);
    return true;
  });
}

}  // namespace

std::size_t ReadRounds::size() const {
  std::size_t count = waiting_.size();
  for (const Round& round : rounds_) count += round.reads.size();
  return count;
}

MonotonicTime ReadRounds::deadline(MonotonicTime now) const {
  const bool awaitsSpacing = !waiting_.empty() && !rounds_.empty() && rounds_.size() < kMaxRounds;
  return awaitsSpacing ? std::min(askAllAt(), std::max(nextRound_, now)) : askAllAt();
}

MonotonicTime ReadRounds::askAllAt() const {
  auto first = MonotonicTime::max();
  for (const Round& round : rounds_) first = std::min(first, round.askAllAt);
  return first;
}

bool ReadRounds::tryStart(MonotonicTime now, LogIndex commit, const Options& options) {
  if (waiting_.empty() || rounds_.size() >= kMaxRounds) return false;
  // A round costs a message and a response, so the reads that arrive during a quick one share the next.
  if (!rounds_.empty() && now < nextRound_) return false;
  nextRound_ = now + options.readRoundSpacing;
  lastRound_ = RoundId{lastRound_.value + 1};
  rounds_.push_back(
      {lastRound_, commit, std::exchange(waiting_, {}), now + options.heartbeatInterval / kAskAllDivisor});
  return true;
}

bool ReadRounds::tryAskAll(MonotonicTime now) {
  if (rounds_.empty() || now < askAllAt()) return false;
  for (Round& round : rounds_) round.askAllAt = MonotonicTime::max();
  return true;
}

std::optional<ReadRounds::Round> ReadRounds::takeConfirmed(MemberId self, const Configuration& configuration,
                                                           const Followers& followers) {
  if (rounds_.empty()) return std::nullopt;
  const auto confirms = [&](MemberId id) {
    const auto found = followers.find(id);
    return id == self || (found != followers.end() && found->second.ackedRound >= rounds_.front().id);
  };
  if (!hasQuorum(configuration, std::cref(confirms))) return std::nullopt;  // cref avoids an allocation.
  Round round = std::move(rounds_.front());
  rounds_.pop_front();
  return round;
}

std::vector<PendingRead> ReadRounds::takeExpiredWaiting(MonotonicTime now) {
  std::vector<PendingRead> expired;
  moveExpired(now, waiting_, expired);
  return expired;
}

std::vector<PendingRead> ReadRounds::takeExpiredInRounds(MonotonicTime now) {
  std::vector<PendingRead> expired;
  for (Round& round : rounds_) moveExpired(now, round.reads, expired);
  return expired;
}

std::vector<PendingRead> ReadRounds::takeAll() {
  std::vector<PendingRead> all;
  for (const Round& round : rounds_) all.insert(all.end(), round.reads.begin(), round.reads.end());
  all.insert(all.end(), waiting_.begin(), waiting_.end());
  rounds_.clear();
  waiting_.clear();
  return all;
}

std::vector<std::pair<MemberId, Progress*>> quickestMajority(MemberId self,
                                                             const Configuration& configuration,
                                                             Followers& followers) {
  std::vector<std::pair<MemberId, Progress*>> voters;
  for (auto& [member, progress] : followers)
    if (configuration.isVoter(member)) voters.emplace_back(member, &progress);
  std::stable_sort(voters.begin(), voters.end(), [](const auto& one, const auto& other) {
    const Progress &a = *one.second, &b = *other.second;
    return std::tuple(b.ackedRound, a.ackedAt, b.lastContact) <
           std::tuple(a.ackedRound, b.ackedAt, a.lastContact);
  });
  auto end = voters.begin();
  const auto isChosen = [&](MemberId id) {
    return id == self || std::any_of(voters.begin(), end, [&](const auto& item) { return item.first == id; });
  };
  while (end != voters.end() && !hasQuorum(configuration, std::cref(isChosen))) ++end;
  voters.erase(end, voters.end());
  return voters;
}

}  // namespace clusterkit::raft
