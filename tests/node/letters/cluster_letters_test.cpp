// The order in which the dead letters of several nodes are listed and sent.
#include "node/letters/cluster_letters.hpp"

#include <gmock/gmock.h>

#include <deque>
#include <format>
#include <map>
#include <random>
#include <set>

namespace clusterkit {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class FakeLetterHolders final : public LetterHolders {
 public:
  std::vector<std::string> nodes() const override { return {"a", "b", "c"}; }
  void ask(const std::string& node, LetterRequest request, Answered answered) override {
    waiting.emplace_back([=, this] { answered(serve(node, request)); });
  }
  void run() {
    for (; !waiting.empty(); waiting.pop_front()) waiting.front()();
  }

  std::map<std::string, std::set<std::uint64_t>> stored;  // A node without an entry lacks the sink.
  std::set<std::string> silent;
  std::map<std::uint64_t, Status> refused;
  std::map<std::uint64_t, std::string> texts;  // Other letters are empty objects.
  std::uint64_t pageSize = 100;                // A real node ends a page early when its letters are large.
  bool leaderScope = true;
  std::vector<std::string> delivered;
  std::deque<std::function<void()>> waiting;

 private:
  Result<LetterAnswer> serve(const std::string& node, const LetterRequest& request) {
    if (silent.contains(node)) return Failure{Status::Unknown, "no response"};
    if (!stored.contains(node)) return Failure{Status::NotFound, "no sink"};
    std::set<std::uint64_t>& own = stored[node];
    if (request.send) {
      if (refused.contains(request.seq.value)) return Failure{refused[request.seq.value], "no"};
      delivered.push_back(std::format("{}{}", node, request.seq.value));
      own.erase(request.seq.value);
      return LetterAnswer{.total = own.size()};
    }
    LetterAnswer response{.total = own.size(), .leaderScope = leaderScope};
    auto seq = own.lower_bound(request.seq.value);
    for (; seq != own.end() && response.letters.size() < std::min(request.limit, pageSize); ++seq)
      response.letters.push_back({EventSeq(*seq), texts.contains(*seq) ? texts[*seq] : "{}"});
    if (seq != own.end()) response.next = EventSeq(*seq);
    return response;
  }
};

class ClusterLettersTest : public testing::Test {
 protected:
  facade::Answer<facade::ResendReport> resend(const facade::ResendRequest& request = {{"audit"}}) {
    facade::Answer<facade::ResendReport> result = facade::Failure{};
    letters_.resend(request, [&](auto response) { result = std::move(response); });
    holders_.run();
    return result;
  }

  std::vector<std::string> listAll(std::uint64_t limit) {
    std::vector<std::string> listed;
    EventSeq from;
    do {
      letters_.list({"audit", {}, from}, limit, [&](facade::Answer<facade::MergedLetters> page) {
        for (const auto& letter : page.value().letters)
          listed.push_back(std::format("{}{}", letter.node, letter.seq.value));
        from = page.value().next;
      });
      holders_.run();
    } while (from);
    return listed;
  }

  FakeLetterHolders holders_;
  MonotonicTime now_{};
  Duration step_{};
  ClusterLetters letters_{holders_, [this] { return now_ += step_; }};
};

TEST_F(ClusterLettersTest, ListsAndSendsEachLetterOnceAndInOrderWithAnyPageSize) {
  std::mt19937 random(1);
  for (int trial = 0; trial < 50; ++trial) {
    std::vector<std::string> expected;
    for (std::uint64_t seq = 1; seq <= 150; ++seq)
      for (const std::string& node : holders_.nodes()) {
        if (random() % 3 != 0) continue;
        holders_.stored[node].insert(seq);
        expected.push_back(std::format("{}{}", node, seq));
      }
    holders_.pageSize = 1 + random() % 120;
    step_ = std::chrono::milliseconds(random() % 3 * 300);
    ASSERT_EQ(listAll(1 + random() % 30), expected);
    std::uint64_t sent = 0;
    for (EventSeq from(1); from;) {
      const facade::ResendReport report = resend({{"audit", {}, from}}).value();
      sent += report.sent;
      from = report.next;
    }
    ASSERT_EQ(std::exchange(holders_.delivered, {}), expected);
    ASSERT_EQ(sent, expected.size());
  }
}

TEST_F(ClusterLettersTest, StopsAtTheFirstFailureAndSaysWhetherItsOutcomeIsKnown) {
  holders_.stored = {{"a", {1, 4}}, {"b", {2, 3}}};
  holders_.refused = {{3, Status::Conflict}, {4, Status::Unknown}};
  const facade::ResendReport report = resend().value();
  EXPECT_THAT(holders_.delivered, ElementsAre("a1", "b2"));
  EXPECT_EQ(report.last, EventSeq(2));
  EXPECT_FALSE(report.next);
  EXPECT_EQ(report.failed.value().node, "b");
  EXPECT_EQ(report.failed.value().why.kind, facade::FailureKind::Refused);
  EXPECT_EQ(report.holders.at(0).total + report.holders.at(1).total, 2U);
  EXPECT_EQ(resend({{"audit", {}, EventSeq(4)}}).value().failed.value().why.kind,
            facade::FailureKind::Unknown);
}

TEST_F(ClusterLettersTest, SendsNothingOfALeadersSinkWithoutForceWhileANodeIsSilent) {
  holders_.stored = {{"a", {2}}, {"b", {1}}};
  holders_.silent = {"b"};
  EXPECT_THAT(resend().failure().message, HasSubstr("of b (no response) are not known, and may be older"));
  EXPECT_THAT(holders_.delivered, IsEmpty());
  EXPECT_EQ(resend({.range = {"audit"}, .force = true}).value().holders.at(1).silence, "no response");
  EXPECT_THAT(holders_.delivered, ElementsAre("a2"));
}

TEST_F(ClusterLettersTest, SendsTheLettersOfOtherNodesWhenEachNodeHasItsOwnSink) {
  holders_.stored = {{"a", {1}}, {"b", {1}}, {"c", {1}}};
  holders_.leaderScope = false;
  holders_.silent = {"b"};
  EXPECT_EQ(resend({{"audit", "c"}}).value().sent, 1U);
  EXPECT_EQ(resend().value().holders.at(1).silence, "no response");
  EXPECT_THAT(holders_.delivered, ElementsAre("c1", "a1"));
}

TEST_F(ClusterLettersTest, KeepsTheOrderOfANodeThatReturnsBetweenTwoRounds) {
  holders_.stored = {{"a", {2, 3}}, {"b", {1, 4}}};
  holders_.leaderScope = false;
  holders_.silent = {"b"};
  holders_.pageSize = 1;
  EventSeq from = resend().value().next;
  holders_.silent = {};
  while (from) from = resend({{"audit", {}, from}}).value().next;
  EXPECT_THAT(holders_.delivered, ElementsAre("a2", "b1", "a3", "b4"));
}

TEST_F(ClusterLettersTest, SendsOnlyTheNamedEventAndNoDamagedLetter) {
  holders_.stored = {{"b", {0, 2, 3}}};
  EXPECT_EQ(resend({{"audit", {}, EventSeq(1)}, true}).failure().kind, facade::FailureKind::NotFound);
  EXPECT_FALSE(resend({{"audit", {}, EventSeq(2)}, true}).value().next);
  EXPECT_THAT(holders_.delivered, ElementsAre("b2"));
  EXPECT_EQ(resend().value().holders.at(0).total, 1U);
  EXPECT_THAT(holders_.delivered, ElementsAre("b2", "b3"));
}

TEST_F(ClusterLettersTest, PassesOverGapsEvenIfTheyFillAPage) {
  holders_.stored = {{"a", {1, 2, 3, 5}}, {"b", {4, 6}}};
  for (const std::uint64_t gap : {1U, 2U, 5U}) {
    holders_.texts[gap] = R"({"event":{"type":"gap"}})";
    holders_.refused[gap] = Status::Conflict;
  }
  holders_.texts[4] = R"({"event":{"type":"service_change","meta":{"type":"gap"}}})";
  holders_.pageSize = 2;
  for (EventSeq from(1); from;) from = resend({{"audit", {}, from}}).value().next;
  EXPECT_THAT(holders_.delivered, ElementsAre("a3", "b4", "b6"));
  EXPECT_TRUE(resend({{"audit", {}, EventSeq(5)}, true}).value().failed);
}

TEST_F(ClusterLettersTest, TellsAnUnknownSinkOrNodeFromASilentOne) {
  EXPECT_EQ(resend().failure().message, "no node has a sink 'audit'");
  EXPECT_EQ(resend({{"audit", "z"}}).failure().message, "there is no node 'z'");
  holders_.silent = {"c"};
  EXPECT_EQ(resend().failure().kind, facade::FailureKind::Unavailable);
}

}  // namespace
}  // namespace clusterkit
