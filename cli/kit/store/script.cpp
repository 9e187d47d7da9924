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

ck_hard_state nextTerm(Random& random, const Contents& now) {
  return {now.hard.term + random.between(1, 3), random.next() | 1, now.hard.commit};
}

Batch appended(Random& random, const Contents& now) {
  const std::size_t bytes = random.percent(10) ? random.between(3000, 9000) : random.below(200);
  Batch batch{.entries =
                  entriesOf(random, now.next(), now.next() + random.between(2, 5), now.hard.term, bytes)};
  if (now.next() > committedOf(now) + 1)
    batch.hard = ck_hard_state{now.hard.term, now.hard.voted_for, committedOf(now) + 1};
  return batch;
}

Batch valued(Random& random) {
  Batch batch{.values = {{"value/" + std::to_string(random.below(4)), random.bytes(random.below(300))}}};
  if (random.percent(30))
    batch.values.emplace_back("rare", random.bytes(20));
  else if (random.percent(40))
    batch.values.emplace_back("rare", std::nullopt);
  return batch;
}

// Only uncommitted entries are truncated.
Batch truncated(Random& random, const Contents& now, bool replace) {
  const std::uint64_t lowest = committedOf(now) + 1;
  Batch batch{.hard = nextTerm(random, now),
              .truncateFrom = random.between(lowest, std::max(lowest, now.last()))};
  if (replace)
    batch.entries = entriesOf(random, batch.truncateFrom, batch.truncateFrom + 2, batch.hard->term);
  return batch;
}

Step snapshotAt(Random& random, std::uint64_t index, std::uint64_t term) {
  return {.snapshot = Snapshot{index, term, random.bytes(30), random.bytes(random.between(1, 20'000))}};
}

Step stepOf(Move move, Random& random, const Contents& now) {
  switch (move) {
    case Move::Append: break;
    case Move::Vote: return {.batch = {.hard = nextTerm(random, now)}};
    case Move::Value: return {.batch = valued(random)};
    case Move::Replace: return {.batch = truncated(random, now, true)};
    case Move::Truncate: return {.batch = truncated(random, now, false)};
    case Move::OwnSnapshot:
      if (now.hard.commit <= now.snapshot.index) break;
      return snapshotAt(random, now.hard.commit, now.termAt(now.hard.commit).value_or(0));
    case Move::Compact:
      if (now.snapshot.index == 0) break;
      return {.batch = {.compactTo = now.snapshot.index -
                                     random.below(std::min<std::uint64_t>(2, now.snapshot.index))}};
    case Move::LeadersSnapshot: return snapshotAt(random, now.next() + random.below(20), now.hard.term);
  }
  return {.batch = appended(random, now)};
}

}  // namespace

Script::Script(Random& random, std::size_t length) : after(1) {
  for (std::size_t i = 0; i < length; ++i) {
    Contents now = after.back();
    Step step = stepOf(kMoves[i < kMoves.size() ? i : random.below(kMoves.size())], random, now);
    step.wait = random.percent(60);
    step.batch.sync = step.wait || random.percent(60);
    if (step.snapshot)
      now.install(*step.snapshot);
    else
      now.apply(step.batch);
    for (const auto& value : step.batch.values) names.insert(value.first);
    steps.push_back(std::move(step));
    after.push_back(std::move(now));
  }
}

std::vector<Entry> entriesOf(Random& random, std::uint64_t first, std::uint64_t last, std::uint64_t term,
                             std::size_t bytes) {
  std::vector<Entry> entries;
  for (std::uint64_t index = first; index <= last; ++index)
    entries.push_back({index, term, random.bytes(bytes), static_cast<std::uint32_t>(random.next()),
                       static_cast<std::uint32_t>(random.next())});
  return entries;
}

}  // namespace clusterkit::kit
