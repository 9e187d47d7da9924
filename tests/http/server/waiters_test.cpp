// Who is visited after a signal, and which deadline comes next: the two lists of the HTTP loop.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <random>

#include "http/server/deadlines.hpp"
#include "http/server/waiters.hpp"

namespace clusterkit::http {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

class WaitersTest : public testing::Test {
 protected:
  // Adds a waiter that has had its second look. The ids count from 0.
  Waiters::Slot& add(Interest interest) {
    waiters_.add(slots_.emplace_back(slots_.size()), std::move(interest));
    EXPECT_THAT(visit(), ElementsAre(slots_.size() - 1)) << "a change may have come since its first look";
    return slots_.back();
  }
  std::vector<std::uint64_t> visit(std::size_t limit = 100) {
    std::vector<std::uint64_t> ids;
    while (ids.size() < limit && waiters_.due()) ids.push_back(waiters_.next().value().id);
    return ids;
  }
  bool change(std::vector<std::string> subjects) {
    return waiters_.wake({false, std::move(subjects), FeedPosition{7, ++event_}});
  }

  std::deque<Waiters::Slot> slots_;
  Waiters waiters_;
  std::uint64_t event_ = 0;
};

TEST_F(WaitersTest, AChangeWakesOnlyItsSubjectAndThePrefixesOfIt) {
  for (const char* subject : {"app/a", "app/", "app/ab"}) add({.subjects = {subject}});
  for (const char* prefix : {"a", "app/", "app/a", "app/ab", "app/0", "b"}) add({.prefixes = {prefix}});
  EXPECT_FALSE(change({"other"}));
  EXPECT_FALSE(waiters_.due());
  EXPECT_TRUE(change({"app/a"}));
  EXPECT_THAT(visit(), UnorderedElementsAre(0, 3, 4, 5));
}

TEST_F(WaitersTest, AWaiterWithoutASubjectIsWokenByEverySignal) {
  add({});
  add({.subjects = {"a"}});
  change({});
  EXPECT_THAT(visit(), ElementsAre(0));
  waiters_.wake(Changes());
  EXPECT_THAT(visit(), UnorderedElementsAre(0, 1));
}

TEST_F(WaitersTest, NobodyIsVisitedTwiceBeforeAllDueWaitersWereVisitedOnce) {
  for (int i = 0; i < 3; ++i) add({.subjects = {"a", "b"}});
  change({"a", "b"});
  const std::uint64_t first = visit(1).at(0);
  change({"a"});
  change({"b"});
  const std::vector<std::uint64_t> rest = visit();
  EXPECT_THAT(rest, UnorderedElementsAre(0, 1, 2));
  EXPECT_EQ(rest.back(), first);
}

TEST_F(WaitersTest, AQuietSpanEndsBeforeTheChangeThatWakesItsWaiter) {
  change({});
  const Waiters::Slot& slot = add({.subjects = {"a"}});
  change({"b"});
  EXPECT_EQ(waiters_.quietSpan(slot).pass({7, 1}), 2U);
  change({"b"});
  change({"a"});
  change({"b"});
  const QuietSpan quiet = waiters_.next().value().quiet;
  EXPECT_EQ(quiet.pass({7, 1}), 3U);
  EXPECT_EQ(quiet.pass({7, 9}), 9U) << "a cursor never goes back";
  EXPECT_EQ(quiet.pass({7, 0}), 0U) << "this cursor has events to read before the span";
  EXPECT_EQ(quiet.pass({8, 1}), 1U) << "this cursor belongs to another history";
}

// Interleaves the steps of a publishing thread and of a loop at random. The model is a log of changes in
// which each waiter reads everything, as if all were visited after every signal.
class RandomWaiters {
 public:
  explicit RandomWaiters(std::uint64_t seed) : random_(seed) {
    for (std::uint64_t id = 0; id < 8; ++id) all_.emplace_back(id);
  }

  void step() {
    Waiter& waiter = all_[below(all_.size())];
    switch (below(8)) {
      case 0: return log_.push_back(word());
      case 1: return signal();
      case 2: return begin(waiter);
      case 3: return list(waiter);
      case 4: return lookUnasked(waiter);
      default: static_cast<void>(visit());
    }
  }

  void expectNothingMissed() {
    signal();
    while (visit()) {
    }
    for (const Waiter& waiter : all_) {
      if (waiter.listed) expectNoChange(waiter, log_.size());
    }
  }

 private:
  struct Waiter {
    explicit Waiter(std::uint64_t id) : slot(id) {}
    Waiters::Slot slot;
    Interest interest;
    std::uint64_t cursor = 0;  // It has read this many changes.
    bool listed = false;
  };

  std::size_t below(std::size_t limit) { return random_() % limit; }
  std::string word() {
    std::string text;
    for (std::size_t length = 1 + below(3); length > 0; --length) text += static_cast<char>('a' + below(3));
    return text;
  }

  void signal() {
    Changes changes{below(20) == 0, {}, FeedPosition{1, log_.size()}};
    if (!changes.concernsAll) changes.subjects.assign(log_.begin() + std::ptrdiff_t(announced_), log_.end());
    announced_ = log_.size();
    waiters_.wake(changes);
  }

  // Changes may come between this first look and list().
  void begin(Waiter& waiter) {
    if (below(4) > 0) return;
    waiters_.remove(waiter.slot);
    waiter.listed = false;
    waiter.interest = {};
    for (std::size_t count = below(4); count > 0; --count)
      (below(2) == 0 ? waiter.interest.subjects : waiter.interest.prefixes).push_back(word());
    waiter.cursor = log_.size();
  }

  void list(Waiter& waiter) {
    waiters_.add(waiter.slot, waiter.interest);
    waiter.listed = true;
  }

  void lookUnasked(Waiter& waiter) { look(waiter, waiters_.quietSpan(waiter.slot)); }

  bool visit() {
    const std::optional<Waiters::Visit> next = waiters_.next();
    if (next) look(all_[next->id], next->quiet);
    return next.has_value();
  }

  void look(Waiter& waiter, const QuietSpan& quiet) {
    expectNoChange(waiter, quiet.pass({1, waiter.cursor}));
    waiter.cursor = log_.size();
  }

  void expectNoChange(const Waiter& waiter, std::uint64_t end) const {
    for (std::uint64_t at = waiter.cursor; at < end; ++at) {
      const auto covers = [&](const std::string& prefix) { return log_[at].starts_with(prefix); };
      EXPECT_FALSE(waiter.interest == Interest() || std::ranges::any_of(waiter.interest.prefixes, covers) ||
                   std::ranges::contains(waiter.interest.subjects, log_[at]))
          << "a waiter has missed change " << at << ", " << log_[at];
    }
  }

  std::mt19937_64 random_;
  std::deque<Waiter> all_;
  Waiters waiters_;
  std::vector<std::string> log_;
  std::size_t announced_ = 0;
};

TEST(WaitersProperty, NoInterleavingLosesAWakeUpOrSkipsAChange) {
  for (std::uint64_t seed = 1; seed <= 100 && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    RandomWaiters world(seed);
    for (int step = 1; step <= 1000; ++step) {
      world.step();
      if (step % 25 == 0) world.expectNothingMissed();
    }
  }
}

TEST(DeadlinesTest, TheEarliestComesFirstAndALaterWishWaitsForTheEntryThereIs) {
  const auto at = [](int second) { return MonotonicTime(std::chrono::seconds(second)); };
  Deadlines deadlines;
  Deadlines::Entry one, two;
  EXPECT_EQ(deadlines.earliest(), MonotonicTime::max());
  deadlines.want(1, one, at(10));
  deadlines.want(2, two, at(5));
  deadlines.want(2, two, at(20));
  EXPECT_EQ(deadlines.earliest(), at(5));
  EXPECT_EQ(deadlines.size(), 2U) << "one entry each, however often it is asked for";
  EXPECT_THAT(deadlines.due(at(4), 10), IsEmpty());
  EXPECT_THAT(deadlines.due(at(10), 10), ElementsAre(2, 1));
  EXPECT_THAT(deadlines.due(at(10), 1), ElementsAre(2));
  deadlines.drop(2, two);
  deadlines.want(2, two, at(20));
  deadlines.want(1, one, at(3));
  EXPECT_THAT(deadlines.due(at(100), 10), ElementsAre(1, 2));
  deadlines.drop(1, one);
  deadlines.drop(1, one);
  deadlines.drop(2, two);
  EXPECT_EQ(deadlines.size(), 0U);
}

}  // namespace
}  // namespace clusterkit::http
