#include "support/event_order.hpp"

#include <gtest/gtest.h>

#include <random>
#include <set>

namespace clusterkit {
namespace {

// Against a sorted set of (time, moment of adding, number).
TEST(EventOrder, IsByTimeAndThenByArrival) {
  std::mt19937_64 random(1);
  EventOrder order;
  std::set<std::array<std::uint64_t, 3>> expected;
  std::uint64_t now = 0;
  for (std::uint32_t number = 0; number < 100'000; ++number) {
    // Often at once, else soon or late: 1 to 2^40 from now.
    const std::uint64_t delay = random() % 3 == 0 ? 0 : random() % (std::uint64_t{1} << random() % 41);
    order.add(now + delay, number);
    expected.insert({now + delay, number, number});
    if (random() % 8 == 0) {
      const auto gone = std::next(expected.begin(), static_cast<std::ptrdiff_t>(random() % expected.size()));
      order.remove((*gone)[0], static_cast<std::uint32_t>((*gone)[2]));
      expected.erase(gone);
    }
    while (!expected.empty() && (expected.size() > 50 || random() % 2 == 0)) {
      const auto first = *expected.begin();
      ASSERT_EQ(order.nextTime(), now = first[0]);
      ASSERT_EQ(order.take(), first[2]);
      expected.erase(expected.begin());
    }
    ASSERT_EQ(order.empty(), expected.empty());
  }
}

}  // namespace
}  // namespace clusterkit
