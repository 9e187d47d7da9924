// Acquires the leadership. Whatever the response to a campaign was, a node leads only after it has read its
// own value in `leader`.
#include <algorithm>
#include <iterator>
#include <utility>

#include "log/lead/leadership.hpp"
#include "log/wire/codec.hpp"

namespace clusterkit::etcd {

// Campaigns if nobody leads, this node is able to lead, and its turn has come (../README.md, "Leadership").
// If the key `leader` is this process's own, leadOrRelease() decides instead.
void Leadership::tryToLead() {
  const View& view = reader_.view();
  if (!reader_.isGood() || view.leader) vacantSince_.reset();
  // The view must show the result of this node's last write, and the lease holders of the present epoch.
  const bool viewIsCurrent = !writing_ && view.survey >= awaitedSurvey_ && view.isWhole;
  if (!reader_.isGood() || !viewIsCurrent) return;
  if (view.leader) {
    if (view.leader->run == context_.run) leadOrRelease(*view.leader);
    return;
  }
  if (!vacantSince_) vacantSince_ = context_.now();

  // A node that is still unreachable would win, and then have to resign again.
  if (resignedAsUnreachable_ && !hearsHalfOfHolders()) return;
  resignedAsUnreachable_ = false;

  // The campaign appends to this node's log, and succeeds only if the engine's log ends at the same position.
  const bool hasAppliedWholeLog = replica_.isQuiet() && replica_.end() == view.head;
  // The store is not synced for each entry, but the log that a bootstrap or a restore has created must be.
  const bool originIsDurable = replica_.isAnchored() || replica_.durable() >= replica_.end().index;
  const bool canLead = presence_.holds() && hasAppliedWholeLog && originIsDurable && !replica_.storeIsFull();
  if (canLead && context_.due(std::max(*vacantSince_ + campaignDelay(), retryAt_))) campaign();
}

// The key `leader` has the value `own`, which this process has put, but this node does not lead. Either it
// has just won, and begins to lead once its log is ready. Or it must not lead in that epoch, and deletes the
// key so that another campaign can begin (../README.md, "Leadership").
void Leadership::leadOrRelease(const Leader& own) {
  const bool wasGivenUp = own.epoch <= lastLedEpoch_;
  const bool laterEpochHasBegun = own.epoch < reported_.epoch;
  const bool leaseMayHaveExpired = own.lease != presence_.lease() || !presence_.holds();
  const bool cannotReadLog = chain_.hasGap();
  if (wasGivenUp || laterEpochHasBegun || leaseMayHaveExpired || cannotReadLog) {
    lastLedEpoch_ = std::max(lastLedEpoch_, own.epoch);
    if (context_.due(retryAt_)) releaseLeaderKey(own);
    return;
  }

  // The leader's first batch continues the entry of its campaign. And without an anchor, a crash could make
  // the data directory look new or freshly restored although this node has led.
  const bool hasElectionEntry = chain_.horizon().epoch == own.epoch && replica_.end().epoch == own.epoch;
  if (!hasElectionEntry || !replica_.isAnchored()) return;
  leaderValue_ = own;
  lastLedEpoch_ = own.epoch;
  successor_ = 0;
  context_.again();
  if (handOver_) context_.host.complete(handOver_->token, CK_TIMEOUT);  // No other member has taken over.
  handOver_.reset();
}

// Deletes the key `leader` if it still has the value `own`. Only the first attempt names the successor.
void Leadership::releaseLeaderKey(const Leader& own) {
  Transaction transaction = context_.fenced(own);
  transaction.deletes.push_back({context_.keys.leader(), {}});
  if (const std::uint64_t successor = std::exchange(successor_, 0); successor != 0)
    transaction.puts.push_back({context_.keys.successor(), encode(Successor{successor, own.epoch})});
  writing_ = true;
  context_.write(std::move(transaction), [this](const Response& response) { awaitSurvey(response); });
}

// Half is enough, because a leader resigns only if more than half cannot reach it.
bool Leadership::hearsHalfOfHolders() const {
  std::size_t holders = 0, heard = 0;
  for (const auto& [member, holder] : reader_.view().holders) {
    if (!isMember(member)) continue;
    ++holders;
    heard += member == context_.self.id || peers_.hears(member, context_.now()) ? 1 : 0;
  }
  return 2 * heard >= holders;
}

// Returns how long this node waits before it campaigns (../README.md, "Leadership"). The preferred successor
// goes first, and then the lease holders one after another: a hundred simultaneous campaigns would cost the
// engine a hundred writes.
Duration Leadership::campaignDelay() const {
  constexpr std::ptrdiff_t kRanks = 9;
  constexpr int kProbationLeases = 10;
  const View& view = reader_.view();
  // The preference counts only if the last leader has stated it, and the successor still holds a lease.
  const bool hasSuccessor = view.successor && view.successor->epoch == view.head.epoch &&
                            view.holders.contains(view.successor->member);
  if (hasSuccessor && view.successor->member == context_.self.id) return {};
  const Duration headStartOfSuccessor = hasSuccessor ? context_.longPause() : Duration();

  // The holders are ranked by member id. All from the ninth on share one rank, which bounds the delay.
  const std::ptrdiff_t lowerIds = std::distance(view.holders.begin(), view.holders.find(context_.self.id));
  std::ptrdiff_t rank = std::min(lowerIds, kRanks - 1);
  // A node that has just restarted goes after all others, because it may be in a crash loop, and the death of
  // a leader costs a whole lease.
  const bool justRestarted =
      context_.local.previousBoot != 0 && context_.now() - startedAt_ < kProbationLeases * context_.lease();
  if (justRestarted && view.holders.size() > 1) rank += std::min(std::ssize(view.holders), kRanks);

  const Duration delayPerRank = std::min<Duration>(context_.shortPause() / 2, std::chrono::milliseconds(25));
  return headStartOfSuccessor + rank * delayPerRank;
}

// The conditions let only one campaign win an epoch, and only that of a node with the whole log.
void Leadership::campaign() {
  const Keys& keys = context_.keys;
  const Position& end = replica_.end();
  const std::string own = encode(Leader{context_.self.id, end.epoch + 1, context_.run, presence_.lease()});
  const Position after = end.next(end.epoch + 1, EntryType::Election, own);
  Batch batch{end, after, 0, {}, {{after, EntryType::Election, own}}};
  batch.body = encodeBody(batch);

  Transaction transaction = context_.owned();
  transaction.conditions.push_back({keys.leader(), std::nullopt});
  transaction.conditions.push_back({keys.head(), encode(end)});
  transaction.puts = {{keys.leader(), own, presence_.lease()},
                      {keys.batch(after.index), encodeBatch(batch)},
                      {keys.head(), encode(after)}};
  transaction.deletes.push_back({keys.successor(), {}});
  writing_ = true;
  context_.write(std::move(transaction), [this](const Response& response) {
    if (response.outcome == Outcome::Full) context_.engine.reclaim();
    awaitSurvey(response);
  });
}

void Leadership::awaitSurvey(const Response& response) {
  writing_ = false;
  awaitedSurvey_ = reader_.askSurvey();
  if (response.outcome == Outcome::Done) return;
  const bool isLasting = response.outcome == Outcome::Full || response.outcome == Outcome::Denied;
  retryAt_ = context_.now() + (isLasting ? context_.longPause() : context_.shortPause());
}

}  // namespace clusterkit::etcd
