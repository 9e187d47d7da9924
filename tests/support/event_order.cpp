#include "support/event_order.hpp"

namespace clusterkit {

EventOrder::Time EventOrder::leastOf(std::size_t at) const {
  if (at == 0) return last_;
  const auto& entries = buckets_[at].entries;
  return std::min_element(entries.begin(), entries.end(),
                          [](const Entry& a, const Entry& b) { return a.when < b.when; })
      ->when;
}

// What has one time lies in one bucket, so its order is kept.
void EventOrder::spread(std::size_t at) {
  last_ = buckets_[at].least;
  for (const Entry& entry : buckets_[at].entries) add(entry.when, entry.number);
  clear(at);
}

void EventOrder::clear(std::size_t at) {
  buckets_[at].entries.clear();
  buckets_[at].least = kNever;
  used_ &= ~(std::uint64_t{1} << at);
  if (at == 0) taken_ = 0;
}

}  // namespace clusterkit
