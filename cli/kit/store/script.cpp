#include "cli/kit/store/script.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace clusterkit::kit {
namespace {

enum class Move : std::uint8_t {
  Append,
  Vote,
  Value,
  Replace,
  Truncate,
  OwnSnapshot,
  Compact,
  LeadersSnapshot
};

constexpr std::array kMoves{Move::Vote,    Move::Append,          Move::Value,  Move::Append,
                            Move::Replace, Move::Truncate,        Move::Append, Move::OwnSnapshot,
                            Move::Compact, Move::LeadersSnapshot, Move::Append, Move::Value};

std::uint64_t committedOf(const Contents& now) { return std::max(now.hard.commit, now.snapshot.index); }

ck_hard_state nextTerm(Random& dice, const Contents& now) {
  return {now.hard.term + dice.between(1, 3), dice.next() | 1, now.hard.commit};
}

Batch appended(Random& dice, const Contents& now) {
  const std::size_t bytes = dice.percent(10) ? dice.between(3000, 9000) : dice.below(200);
  Batch batch{.entries = entriesOf(dice, now.next(), now.next() + dice.between(2, 5), now.hard.term, bytes)};
  if (now.next() > committedOf(now) + 1)
    batch.hard = ck_hard_state{now.hard.term, now.hard.voted_for, committedOf(now) + 1};
  return batch;
}

Batch valued(Random& dice) {
  Batch batch{.values = {{"value/" + std::to_string(dice.below(4)), dice.bytes(dice.below(300))}}};
  if (dice.percent(30))
    batch.values.emplace_back("rare", dice.bytes(20));
  else if (dice.percent(40))
    batch.values.emplace_back("rare", std::nullopt);
  return batch;
}

// Only what is not committed is cut.
Batch truncated(Random& dice, const Contents& now, bool replace) {
  const std::uint64_t lowest = committedOf(now) + 1;
  Batch batch{.hard = nextTerm(dice, now),
              .truncateFrom = dice.between(lowest, std::max(lowest, now.last()))};
  if (replace) batch.entries = entriesOf(dice, batch.truncateFrom, batch.truncateFrom + 2, batch.hard->term);
  return batch;
}

Step snapshotAt(Random& dice, std::uint64_t index, std::uint64_t term) {
  return {.snapshot = Snapshot{index, term, dice.bytes(30), dice.bytes(dice.between(1, 20'000))}};
}

Step stepOf(Move move, Random& dice, const Contents& now) {
  switch (move) {
    case Move::Append: break;
    case Move::Vote: return {.batch = {.hard = nextTerm(dice, now)}};
    case Move::Value: return {.batch = valued(dice)};
    case Move::Replace: return {.batch = truncated(dice, now, true)};
    case Move::Truncate: return {.batch = truncated(dice, now, false)};
    case Move::OwnSnapshot:
      if (now.hard.commit <= now.snapshot.index) break;
      return snapshotAt(dice, now.hard.commit, now.termAt(now.hard.commit).value_or(0));
    case Move::Compact:
      if (now.snapshot.index == 0) break;
      return {.batch = {.compactTo =
                            now.snapshot.index - dice.below(std::min<std::uint64_t>(2, now.snapshot.index))}};
    case Move::LeadersSnapshot: return snapshotAt(dice, now.next() + dice.below(20), now.hard.term);
  }
  return {.batch = appended(dice, now)};
}

}  // namespace

Script::Script(Random& dice, std::size_t length) : after(1) {
  for (std::size_t i = 0; i < length; ++i) {
    Contents now = after.back();
    Step step = stepOf(kMoves[i < kMoves.size() ? i : dice.below(kMoves.size())], dice, now);
    step.wait = dice.percent(60);
    step.batch.sync = step.wait || dice.percent(60);
    if (step.snapshot)
      now.install(*step.snapshot);
    else
      now.apply(step.batch);
    for (const auto& value : step.batch.values) names.insert(value.first);
    steps.push_back(std::move(step));
    after.push_back(std::move(now));
  }
}

std::vector<Entry> entriesOf(Random& dice, std::uint64_t first, std::uint64_t last, std::uint64_t term,
                             std::size_t bytes) {
  std::vector<Entry> entries;
  for (std::uint64_t index = first; index <= last; ++index)
    entries.push_back({index, term, dice.bytes(bytes), static_cast<std::uint32_t>(dice.next()),
                       static_cast<std::uint32_t>(dice.next())});
  return entries;
}

}  // namespace clusterkit::kit
