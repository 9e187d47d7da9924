// Batches settle on a size that suits the receiver.
#include "hook_sink_fixture.hpp"

namespace clusterkit::test {
namespace {

class BatchSizes : public HookSinkTest {
 protected:
  // `receiver` gets the size of each batch, until the sink has passed all events.
  void deliverAll(std::uint64_t events, const std::function<SinkAnswer(std::size_t)>& receiver) {
    initial_ = SinkCursor{EventSeq(history_.state.nextEvent.value - 1), {}};
    batch_ = 100;
    accepted_ = refused_ = 0;
    EventSeq last;
    for (std::uint64_t i = 0; i < events; ++i) last = history_.value("k");
    start();
    for (int step = 0; step < 20'000 && sink_->status().delivered < last; ++step, scheduler_.runFor(50ms)) {
      if (port_->open.empty()) continue;
      const SinkAnswer response = receiver(port_->batches.back());
      ++(response.status == Status::Ok ? accepted_ : refused_);
      port_->answer(response);
    }
    EXPECT_EQ(sink_->status().delivered, last);
  }

  int accepted_ = 0, refused_ = 0;
};

TEST_F(BatchSizes, StayFullUnderARateLimit) {
  for (const auto& limit : {std::pair(1s, 1s), std::pair(1s, 0s), std::pair(10s, 0s)}) {
    MonotonicTime free{};
    deliverAll(500, [&](std::size_t) -> SinkAnswer {
      if (loop_.now() < free) return {Status::Retry, "busy", limit.second};
      free = loop_.now() + limit.first;
      return {};
    });
    EXPECT_EQ(accepted_, 5) << limit.first.count() << " " << limit.second.count();
  }
}

TEST_F(BatchSizes, TimeOutEverMoreRarelyAtASlowReceiver) {
  std::vector<int> timeoutsAfter;
  deliverAll(900, [&](std::size_t size) -> SinkAnswer {
    const Duration needed = 2s * static_cast<int>(size);
    scheduler_.runFor(std::min(needed, rules_.timeout));
    if (needed >= rules_.timeout) timeoutsAfter.push_back(accepted_);
    return {needed < rules_.timeout ? Status::Ok : Status::Retry, {}, {}};
  });
  EXPECT_THAT(timeoutsAfter, testing::ElementsAre(0, 4, 15, 82));
}

TEST_F(BatchSizes, StayBelowASizeThatWasRejected) {
  deliverAll(600, [&](std::size_t size) {
    return SinkAnswer{size > 20 ? Status::Invalid : Status::Ok, {}, {}};
  });
  EXPECT_EQ(refused_, 2);
}

TEST(BatchSize, GrowsAgainAtOnceUnlessBatchesKeepTimingOut) {
  const auto sizeAfter = [](std::initializer_list<std::size_t> timedOut) {
    BatchSize size(30s);
    for (const std::size_t events : timedOut) size.learn(events, {Status::Timeout, {}, {}}, 30s);
    for (int i = 0; i < 6; ++i) size.learn(size.get(), {}, 29s);
    return size.get();
  };
  EXPECT_EQ(sizeAfter({2}), 64U);
  EXPECT_EQ(sizeAfter({40, 20}), 10U);
  EXPECT_EQ(sizeAfter({40, 20, 1}), 64U);
}

TEST_F(BatchSizes, GiveUpOnlyTheEventThatIsAlwaysRetried) {
  rules_.delivery.maxAttempts = 3;
  for (const Duration pause : {0s, 1s}) {
    const std::uint64_t bad = history_.state.nextEvent.value + 40;
    deliverAll(150, [&](std::size_t) {
      const bool hasIt = port_->open.front().seq <= bad && port_->seen.back() >= bad;
      return hasIt ? SinkAnswer{Status::Retry, "no", pause} : SinkAnswer{};
    });
    EXPECT_EQ(sink_->status().deliveredTotal, 149U);
  }
}

}  // namespace
}  // namespace clusterkit::test
