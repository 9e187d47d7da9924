#include "log/follow/chain.hpp"

#include <algorithm>
#include <utility>

#include "log/wire/codec.hpp"

namespace clusterkit::etcd {
namespace {

constexpr std::uint64_t kMaxAhead = 32u << 20;

}  // namespace

// A log that a snapshot or a repair has cut may end within a batch. In that case take() compares the hashes.
Chain::Fit Chain::offer(Batch batch) {
  const Position& end = horizon();
  if (batch.after.index <= end.index) return Fit::Taken;
  if (batch.before.index > end.index) return Fit::Hole;
  if (batch.before.index == end.index && batch.before != end) return Fit::Fork;
  horizons_.push_back(batch.after);
  ahead_.push_back(std::move(batch));
  return Fit::Taken;
}

bool Chain::hasRoom() const {
  return !forked_ && replica_.hasRoom() && horizon().bytes - replica_.end().bytes < kMaxAhead;
}

void Chain::clear() {
  ahead_.clear();
  horizons_.clear();
}

std::optional<Position> Chain::positionAt(std::uint64_t index) const {
  const auto found = std::partition_point(horizons_.begin(), horizons_.end(),
                                          [index](const Position& at) { return at.index < index; });
  return found != horizons_.end() && found->index == index ? std::optional(*found) : std::nullopt;
}

void Chain::advance() {
  while (!ahead_.empty() && replica_.hasRoom()) {
    Batch& batch = ahead_.front();
    if (batch.entries.empty() && batch.body.empty()) return fetchParts();
    context_.again();
    if (!take(batch)) return clear();
    const Position after = batch.after;
    ahead_.pop_front();
    if (onTaken) onTaken(after);
  }
}

bool Chain::take(Batch& batch) {
  const Position end = replica_.end();
  if (batch.entries.empty() && !decodeBody(batch)) {
    gapAt_ = end.index;
    return false;
  }
  for (const Entry& entry : batch.entries)
    for (const Position* known : {&end, &std::as_const(expected_)})
      forked_ = forked_ || (entry.at.index == known->index && entry.at != *known);
  if (forked_) return false;
  for (Entry& entry : batch.entries)
    if (entry.at.index > end.index) replica_.append(std::move(entry));
  return true;
}

void Chain::fetchParts() {
  if (fetching_ || !context_.due(fetchAt_)) return;
  fetching_ = true;
  const Position after = ahead_.front().after;
  context_.read({context_.keys.parts(after)}, [this, after](const Response& response) {
    fetching_ = false;
    if (ahead_.empty() || ahead_.front().after != after) return;
    if (response.outcome != Outcome::Done) {
      fetchAt_ = context_.now() + context_.beat();
      return;
    }
    Batch& batch = ahead_.front();
    for (const Record& part : response.records[0]) batch.body += part.value;
    if (response.records[0].size() == batch.parts && !batch.body.empty()) return;
    clear();  // The leader has trimmed the parts meanwhile.
    noteGap();
  });
}

}  // namespace clusterkit::etcd
