// Acquires the leadership. Whatever the response to a campaign was, a node leads only after it has read its
// own value in `leader`.
#include <algorithm>
#include <iterator>
#include <utility>

#include "log/lead/leadership.hpp"
#include "log/wire/codec.hpp"

namespace clusterkit::etcd {

void Leadership::seek() {
  const View& view = reader_.view();
  if (!reader_.isGood() || view.leader) vacantSince_.reset();
  if (!reader_.isGood() || writing_ || view.survey < awaitedSurvey_ || !view.isWhole) return;
  if (view.leader) {
    if (view.leader->run == context_.run) claim(*view.leader);
    return;
  }
  if (!vacantSince_) vacantSince_ = context_.now();
  if (shunned_ && !hearsHalf()) return;
  shunned_ = false;
  const Position& end = replica_.end();
  const bool isFit = presence_.holds() && replica_.isQuiet() && !replica_.storeIsFull() &&
                     (replica_.isAnchored() || replica_.durable() >= end.index);
  if (isFit && end == view.head && context_.due(std::max(*vacantSince_ + campaignDelay(), retryAt_)))
    campaign();
}

void Leadership::claim(const Leader& own) {
  if (own.epoch <= lastLed_ || own.epoch < told_.epoch || own.lease != presence_.lease() ||
      !presence_.holds() || chain_.hasGap()) {
    lastLed_ = std::max(lastLed_, own.epoch);
    if (context_.due(retryAt_)) release(own);
  } else if (chain_.horizon().epoch == own.epoch && replica_.end().epoch == own.epoch &&
             replica_.isAnchored()) {
    term_ = own;
    lastLed_ = own.epoch;
    nextLeader_ = 0;
    context_.again();
    if (handOver_) context_.host.complete(handOver_->token, CK_TIMEOUT);  // no other member took over
    handOver_.reset();
  }
}

void Leadership::release(const Leader& own) {
  Transaction transaction = context_.fenced(own);
  transaction.deletes.push_back({context_.keys.leader(), {}});
  if (const std::uint64_t nextLeader = std::exchange(nextLeader_, 0); nextLeader != 0)
    transaction.puts.push_back({context_.keys.successor(), encode(Successor{nextLeader, own.epoch})});
  writing_ = true;
  context_.write(std::move(transaction), [this](const Response& response) { awaitSurvey(response); });
}

bool Leadership::hearsHalf() const {
  std::size_t holders = 0, heard = 0;
  for (const auto& [member, holder] : reader_.view().holders) {
    if (replica_.members().find(member) == nullptr) continue;
    ++holders;
    heard += member == context_.self.id || peers_.hears(member, context_.now()) ? 1 : 0;
  }
  return 2 * heard >= holders;
}

// Returns how long this node waits before it campaigns. The preferred successor goes first, and then the
// lease holders one after another: a hundred simultaneous campaigns would cost the engine a hundred writes.
// A node that has just restarted goes last, because it may be in a crash loop, and the death of a leader
// costs a whole lease.
Duration Leadership::campaignDelay() const {
  constexpr std::ptrdiff_t kRanks = 9;
  constexpr int kProbationLeases = 10;
  const View& view = reader_.view();
  const bool hasSuccessor = view.successor && view.successor->epoch == view.head.epoch &&
                            view.holders.contains(view.successor->member);
  if (hasSuccessor && view.successor->member == context_.self.id) return {};
  auto rank = std::min(std::distance(view.holders.begin(), view.holders.find(context_.self.id)), kRanks - 1);
  const bool justRestarted =
      context_.local.previousBoot != 0 && context_.now() - startedAt_ < kProbationLeases * context_.lease();
  if (justRestarted && view.holders.size() > 1) rank += std::min(std::ssize(view.holders), kRanks);
  const Duration step = std::min<Duration>(context_.shortPause() / 2, std::chrono::milliseconds(25));
  return (hasSuccessor ? context_.longPause() : Duration()) + rank * step;
}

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
  const bool lasts = response.outcome == Outcome::Full || response.outcome == Outcome::Denied;
  retryAt_ = context_.now() + (lasts ? context_.longPause() : context_.shortPause());
}

}  // namespace clusterkit::etcd
