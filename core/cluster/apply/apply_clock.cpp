// Applies a step of the cluster's clocks: timestamps follow the clocks, and the dates in the state are
// corrected.
#include <algorithm>

#include "cluster/apply/apply_step.hpp"
#include "cluster/codec/collections.hpp"

namespace clusterkit {
namespace {

// Successive leaders stamp their commands with clocks that differ by less than this.
constexpr Duration kMaxStampSkew = std::chrono::seconds(2);
constexpr WallTime kFirstDate{Duration(1)};  // An expiry of 0 would mean "never".

// Tells whether the token was created, or last replaced, while the clocks were wrong.
bool isDatedByOldClocks(const ApplyStep& step, const AdjustClock& command, const AccessToken& token) {
  return token.createdAt >= command.steadySince || token.createdAt > step.now + kMaxStampSkew;
}

// A token keeps the time that it had left, and one that had expired stays expired. Tokens from before the old
// clocks went wrong have the right dates already.
void setTokensBack(ApplyStep& step, const AdjustClock& command) {
  const AccessTokens before = step.state.tokens;
  for (const auto& entry : before) {
    step.spend();
    const AccessToken& old = entry.value;
    const bool datedByOldClocks = isDatedByOldClocks(step, command, old);
    const bool expiredByOldClocks = old.expiresAt >= command.steadySince && old.expired(command.from);
    if (old.expiresAt < kFirstDate || (!datedByOldClocks && !expiredByOldClocks)) continue;
    AccessToken token = old;
    const Duration shift = std::min(command.from - command.to, token.expiresAt - kFirstDate);
    token.expiresAt -= shift;
    token.createdAt = std::max(token.createdAt, kFirstDate + shift) - shift;
    token.setBack += shift;
    put(step.state.tokens, step.seed(), entry.key, std::move(token));
  }
}

// No token gets a later expiry than it was created with.
void setTokensForward(ApplyStep& step, const AdjustClock& command) {
  const AccessTokens before = step.state.tokens;
  for (const auto& entry : before) {
    step.spend();
    const Duration shift = std::min(command.to - command.from, entry.value.setBack);
    if (shift == Duration{}) continue;
    AccessToken token = entry.value;
    token.createdAt = std::min(token.createdAt, token.expiresAt) + shift;
    token.expiresAt += shift;
    token.setBack -= shift;
    put(step.state.tokens, step.seed(), entry.key, std::move(token));
  }
}

// Returns whether one of the dates was after `now`.
template <class... Dates>
bool limitDates(WallTime now, Dates&... dates) {
  const bool changes = ((dates > now) || ...);
  ((dates = std::min(dates, now)), ...);
  return changes;
}

// Puts each record that `limit` changes back into its collection.
template <class Record, class Limit>
void limitRecords(ApplyStep& step, PersistentMap<Record>& collection, const Limit& limit) {
  step.spend(collection.size());
  const PersistentMap<Record> before = collection;
  for (const auto& entry : before)
    if (Record record = entry.value; limit(record))
      put(collection, step.seed(), entry.key, std::move(record));
}

// An overlap keeps the time that it had left. Call it before the tokens' own dates change.
void setOverlapsBack(ApplyStep& step, const AdjustClock& command) {
  if (step.state.level < kOverlapLevel) return;
  limitRecords(step, step.state.tokens, [&](AccessToken& token) {
    if (token.formerSecrets.empty() || !isDatedByOldClocks(step, command, token)) return false;
    for (FormerSecret& former : token.formerSecrets)
      former.expiresAt -= std::min(command.from - command.to, former.expiresAt - kFirstDate);
    return true;
  });
}

// These dates are only shown to users. Events keep theirs, because consumers have seen them.
void limitShownDates(ApplyStep& step) {
  ClusterState& state = step.state;
  const WallTime now = step.now;
  if (state.leader) limitDates(now, state.leader->electedAt);
  if (auto& last = state.lastRebalance) limitDates(now, last->rebalance.startedAt, last->finishedAt);
  const auto nodes = state.nodes;
  step.spend(nodes.size());
  for (const auto& entry : nodes)
    if (NodeRecord node = *entry.value; limitDates(now, node.joinedAt, node.lastSeenAt, node.absentSince))
      putNode(step, std::make_shared<const NodeRecord>(std::move(node)));
  limitRecords(step, state.departed,
               [now](DepartedNode& node) { return limitDates(now, node.joinedAt, node.lastSeenAt); });
  limitRecords(step, state.handoffs, [now](Handoff& handoff) { return limitDates(now, handoff.startedAt); });
  limitRecords(step, state.tokens, [now](AccessToken& token) { return limitDates(now, token.createdAt); });
  limitRecords(step, state.ownerHistory, [now](OwnerHistory& history) {
    const auto newest = newestIn(history);
    if (!newest || std::max(newest->at, history.rolledBackAt) <= now) return false;
    history = withDatesUpTo(history, now);
    return true;
  });
}

}  // namespace

Outcome applyBody(ApplyStep& step, const AdjustClock& command) {
  if (std::min({command.from, command.to, step.stamp}) <= WallTime{} ||
      step.stamp > WallTime::max() - kMaxStampSkew)
    return refused(OutcomeCode::InvalidArgument, "the clock can only be adjusted between times after 1970");
  if (command.to >= command.from) {
    setTokensForward(step, command);
    return {};
  }
  ClusterState& state = step.state;
  state.lastStamp = step.now = step.stamp;
  setOverlapsBack(step, command);
  setTokensBack(step, command);
  limitDates(step.now, state.restoredAt);  // New groups wait for some time after this date.
  if (state.rebalance) limitDates(step.now, state.rebalance->startedAt);
  // A time before the cluster's creation is probably the wrong one, and would erase every date for good.
  if (step.now >= state.facts->createdAt) limitShownDates(step);
  state.topologyIndex = step.index;
  return {};
}

}  // namespace clusterkit
