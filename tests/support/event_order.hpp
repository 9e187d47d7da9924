// Numbers in the order of their times, and of one time in the order in which they came. A radix heap (Ahuja,
// Mehlhorn, Orlin and Tarjan, "Faster Algorithms for the Shortest Path Problem", JACM 1990): it is as cheap
// as it is because nothing is ever added before what was taken last.
//
// Each bucket holds the times whose highest bit that differs from the last time taken is the same one. When
// the first bucket is empty, the next one that is not is spread over those before it.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <vector>

namespace clusterkit {

class EventOrder {
 public:
  using Time = std::uint64_t;

  bool empty() const { return used_ == 0; }
  // Of the first. Not when empty.
  Time nextTime() const { return buckets_[firstUsed()].least; }

  // `when` is not before the last time taken, and below 2^63.
  void add(Time when, std::uint32_t number) {
    const std::size_t at = bucketOf(when);
    Bucket& bucket = buckets_[at];
    bucket.least = std::min(bucket.least, when);
    bucket.entries.push_back({when, number});
    used_ |= std::uint64_t{1} << at;
  }

  // Not when empty.
  std::uint32_t take() {
    if ((used_ & 1) == 0) spread(firstUsed());
    Bucket& now = buckets_[0];
    const std::uint32_t number = now.entries[taken_++].number;
    if (taken_ == now.entries.size()) clear(0);
    return number;
  }

  // One that was added with this time and not taken.
  void remove(Time when, std::uint32_t number) {
    const std::size_t at = bucketOf(when);
    auto& entries = buckets_[at].entries;
    const auto begin = entries.begin() + static_cast<std::ptrdiff_t>(at == 0 ? taken_ : 0);
    entries.erase(std::find_if(begin, entries.end(), [=](const Entry& e) { return e.number == number; }));
    if (entries.size() == (at == 0 ? taken_ : 0))
      clear(at);
    else if (when == buckets_[at].least)
      buckets_[at].least = leastOf(at);
  }

 private:
  static constexpr Time kNever = ~Time{0};
  struct Entry {
    Time when;
    std::uint32_t number;
  };
  struct Bucket {
    std::vector<Entry> entries;
    Time least = kNever;
  };

  std::size_t bucketOf(Time when) const { return static_cast<std::size_t>(std::bit_width(when ^ last_)); }
  std::size_t firstUsed() const { return static_cast<std::size_t>(std::countr_zero(used_)); }
  Time leastOf(std::size_t at) const;
  void spread(std::size_t at);
  void clear(std::size_t at);

  std::array<Bucket, 64> buckets_;
  std::uint64_t used_ = 0;  // a bit for each bucket that is not empty
  std::size_t taken_ = 0;   // of the first bucket, from its begin
  Time last_ = 0;
};

}  // namespace clusterkit
