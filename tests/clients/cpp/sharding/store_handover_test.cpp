// Tests a write that is in flight while its partition changes primary, with the shortest histories that could
// apply it twice or over a later write.
#include <gtest/gtest.h>

#include <array>
#include <locale>

#include "clients/cpp/sharding/simulated_store.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// Three whole owners of one partition. Each hears of an epoch when the test says so.
class HandoverStory : public ::testing::Test, private StoreSurroundings {
 protected:
  inline static const MemberId A{1}, B{2}, C{3};
  using Code = StoreResult::Code;
  struct Answer {
    std::optional<Code> code;  // none: it is under way
    std::string value, problem;
    MemberId primary;
  };
  using Answered = std::shared_ptr<const Answer>;

  HandoverStory() {
    hears({A, B, C}, 1, A);
    for (SimulatedStore& store : stores_) store.start();
    pass();
  }

  void hears(std::initializer_list<MemberId> members, std::uint64_t epoch, MemberId primary) {
    for (const MemberId member : members)
      at(member).hear({.epoch = Epoch(epoch),
                       .partitions = {{Epoch(epoch), primary, {A, B, C}, {A, B, C}, {}}},
                       .cluster = ClusterId(1),
                       .nodes = {{A, "a"}, {B, "b"}, {C, "c"}},
                       .stores = {{A, {.run = 1}}, {B, {.run = 1}}, {C, {.run = 1}}}});
  }
  // Until heal() nothing that `from` sends arrives at `to`.
  void cut(MemberId from, MemberId to) { cut_ = {from, to}; }
  void heal() { cut_ = {}; }
  void startAgain(MemberId member) {
    at(member).rules().start(StoreClaim::Complete, [](const auto&) {});
  }
  void breakData(MemberId member, bool broken = true) { at(member).breakData(broken); }
  void pass(Duration time = 50ms) { scheduler_.runFor(time); }

  Answered write(MemberId member, const std::string& value, Duration timeout = 10s) {
    return ask([&](auto done) {
      at(member).rules().write("key", value, scheduler_.now() + timeout, std::move(done));
    });
  }
  Answered append(MemberId member, const std::string& text) {
    const auto function = [text](const std::optional<std::string>& value) {
      return value.value_or("") + text;
    };
    return ask([&](auto done) {
      at(member).rules().update("key", function, scheduler_.now() + 10s, std::move(done));
    });
  }
  Answered read(MemberId member) {
    return ask([&](auto done) { at(member).rules().read("key", scheduler_.now() + 10s, std::move(done)); });
  }

  Duration delay_ = 1ms;  // of messages that are sent now

 private:
  Scheduler& scheduler() override { return scheduler_; }
  Duration delay() override { return delay_; }
  bool arrives(MemberId from, MemberId to) override { return cut_ != std::pair(from, to); }
  SimulatedStore* storeOf(MemberId member) override { return &at(member); }
  void propose(MemberId, StoreReport, StorePorts::Done onDone) override { soon(std::move(onDone)); }
  void catchUp(MemberId, StorePorts::Done onDone) override { soon(std::move(onDone)); }
  void soon(StorePorts::Done onDone) {
    scheduler_.after(1ms, [onDone = std::move(onDone)]() mutable { onDone(true); });
  }
  template <class Ask>
  Answered ask(Ask ask) {
    auto response = std::make_shared<Answer>();
    ask([response](const StoreResult& result) {
      *response = {result.code, result.value ? result.value->bytes.value_or("") : "", problemOf(result),
                   result.primary};
    });
    pass();
    return response;
  }
  static std::string problemOf(const StoreResult& result) {
    try {
      if (result.thrown) std::rethrow_exception(result.thrown);
    } catch (const std::runtime_error& error) {
      return error.what();
    }
    return "";
  }
  SimulatedStore& at(MemberId member) { return stores_[member.value - 1]; }

  Scheduler scheduler_{1};
  std::array<SimulatedStore, 3> stores_{{{*this, A}, {*this, B}, {*this, C}}};
  std::pair<MemberId, MemberId> cut_;
};

TEST_F(HandoverStory, TheNextPrimaryFinishesAWrite) {
  cut(A, C);
  const auto apple = write(A, "apple");
  ASSERT_EQ(apple->code, std::nullopt) << "C has not stored it";
  hears({A, B, C}, 2, B);
  pass();
  EXPECT_EQ(apple->code, Code::Done);
  EXPECT_EQ(read(B)->value, "apple");
}

// Whoever starts a store gives up waiting, and tries again: both attempts are accepted in the end.
TEST_F(HandoverStory, AStoreThatStartsTwiceKeepsItsWrites) {
  cut(A, C);
  const auto apple = write(A, "apple");
  startAgain(A);
  pass();
  heal();
  pass(1s);
  EXPECT_EQ(apple->code, Code::Done);
}

TEST_F(HandoverStory, AWriteThatCameNotToItsTurnIsSentToNobody) {
  cut(A, C);
  write(A, "apple");
  const auto pear = write(A, "pear", 100ms);
  pass(100ms);
  EXPECT_EQ(pear->code, Code::NotPrimary) << "nothing was written";
  EXPECT_EQ(pear->primary, MemberId()) << "A would keep it waiting again";
}

TEST_F(HandoverStory, TheApplicationMayFail) {
  breakData(A);
  const auto apple = write(A, "apple");
  EXPECT_EQ(apple->code, Code::Unknown) << "the others have stored it";
  EXPECT_EQ(apple->problem, "the disk is full");
  EXPECT_EQ(read(A)->problem, "the disk is full");
  breakData(A, false);

  breakData(C);
  const auto pear = write(A, "pear");
  EXPECT_EQ(pear->code, std::nullopt) << "C has to have it, too";
  breakData(C, false);
  pass(3s);
  EXPECT_EQ(pear->code, Code::Done);
  EXPECT_EQ(read(A)->value, "pear");
}

// Versions are written with points between their numbers, and so are thousands in many countries.
struct PointsInNumbers : std::numpunct<char> {
  char do_thousands_sep() const override { return '.'; }
  std::string do_grouping() const override { return "\3"; }
};

TEST_F(HandoverStory, ThePrimaryFinishesAWriteOnceInEveryCountry) {
  const std::locale before = std::locale::global(std::locale(std::locale(), new PointsInNumbers));
  cut(A, C);
  const auto apple = write(A, "apple");
  cut(B, A);  // so A asks B more than once
  hears({A, B, C}, 2, B);
  pass(1s);
  heal();
  pass(3s);
  std::locale::global(before);
  EXPECT_EQ(apple->code, Code::Done);
}

// The message that asks C to finish it is late, and A hears late that it is no primary any more.
TEST_F(HandoverStory, AWriteThatWasGivenUpDoesNotReplaceALaterOneWithAResponse) {
  hears({B, C}, 2, B);
  cut(B, C);
  const auto apple = write(B, "apple", 100ms);
  heal();
  delay_ = 1s;
  hears({B, C}, 3, C);
  delay_ = 1ms;
  pass(100ms);
  ASSERT_EQ(apple->code, Code::Unknown);
  const auto pear = write(A, "pear");
  hears({A}, 3, C);
  pass();
  ASSERT_EQ(pear->code, Code::Done);
  pass(1s);
  EXPECT_EQ(read(C)->value, "pear");
}

// A node may report only the newest owners to its store. A then never learns that B was the primary in
// between, and restarts its write.
TEST_F(HandoverStory, AWriteThatWasReadAndReplacedDoesNotComeBack) {
  cut(A, B);
  write(A, "apple");  // C has it
  hears({B}, 2, B);
  heal();
  const auto pear = write(B, "pear");
  hears({A}, 3, A);
  hears({C}, 4, C);
  const auto before = read(C);
  hears({B}, 4, C);
  pass();
  hears({A}, 4, C);
  pass(1s);
  ASSERT_EQ(before->value, "apple");
  ASSERT_EQ(pear->code, Code::Done);
  EXPECT_EQ(read(C)->value, "pear");
}

TEST_F(HandoverStory, AnUpdateSucceedsIfTheNextPrimaryHasBuiltOnIt) {
  cut(A, C);
  const auto first = append(A, "a");
  heal();
  hears({B, C}, 2, B);
  append(B, "b");
  append(B, "c");
  hears({A}, 2, B);
  pass();
  EXPECT_EQ(first->code, Code::Done);
  EXPECT_EQ(first->value, "a");
  EXPECT_EQ(read(B)->value, "abc");
}

TEST_F(HandoverStory, AnUpdateThatTheNextPrimaryLacksNeverTakesEffect) {
  cut(A, B);
  const auto first = append(A, "a");  // C has it.
  heal();
  hears({A, B, C}, 2, B);
  pass();
  EXPECT_EQ(first->code, Code::NotPrimary);
  EXPECT_EQ(first->primary, B);
  hears({A, B, C}, 3, C);
  EXPECT_EQ(append(C, "c")->value, "c");
}

TEST_F(HandoverStory, AnUpdateIsInDoubtIfASetHasFollowed) {
  cut(A, C);
  const auto first = append(A, "a");
  heal();
  hears({B, C}, 2, B);
  write(B, "pear");
  hears({A}, 2, B);
  pass();
  EXPECT_EQ(first->code, Code::Unknown);
}

TEST_F(HandoverStory, APrimaryThatReturnsDoesNotWriteItsUpdateOverALaterOne) {
  cut(A, B);
  const auto first = append(A, "a");
  hears({A, B, C}, 2, B);
  heal();
  ASSERT_EQ(append(B, "b")->code, Code::Done);
  hears({A, B, C}, 3, A);
  pass();
  EXPECT_EQ(first->code, Code::NotPrimary);
  EXPECT_EQ(read(A)->value, "b");
}

// A never learns that B was the primary in between, so its second attempt has a higher version than B's
// update.
TEST_F(HandoverStory, ASetDoesNotComeBackAfterAnUpdateOfItsValue) {
  cut(A, C);
  write(A, "apple");
  hears({B, C}, 2, B);
  const auto plural = append(B, "s");
  hears({A}, 3, A);
  heal();
  hears({B, C}, 4, C);
  pass();
  hears({A}, 4, C);
  pass(1s);
  ASSERT_EQ(plural->value, "apples");
  EXPECT_EQ(read(C)->value, "apples");
}

}  // namespace
}  // namespace clusterkit
