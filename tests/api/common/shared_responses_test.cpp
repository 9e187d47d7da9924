#include "api/common/shared_responses.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <stdexcept>
#include <string>

namespace clusterkit::http {
namespace {

class SharedLists : public testing::Test {
 protected:
  static constexpr std::size_t kBudget = 100'000;

  Response ask(const std::string& key, std::size_t bytes = 100,
               SharedResponses::Coding coding = SharedResponses::Coding::Plain) {
    return responses_.respond(state_, {key, changedAt_, coding}, [&] {
      ++writes_;
      return std::string(bytes, 'x');
    });
  }

  SharedResponses responses_{kBudget};
  ClusterState state_;
  LogIndex changedAt_{1};
  int writes_ = 0;
};

TEST_F(SharedLists, AThousandClientsShareOneWriteAndItsBytes) {
  for (const auto coding : {SharedResponses::Coding::Plain, SharedResponses::Coding::Gzip}) {
    const Response first = ask("web", 20'000, coding);
    for (int i = 0; i < 1000; ++i) {
      const Response next = ask("web", 20'000, coding);
      ASSERT_EQ(static_cast<const void*>(next.body.view().data()), first.body.view().data());
      ASSERT_EQ(next.headers.empty(), coding == SharedResponses::Coding::Plain);
    }
  }
  EXPECT_EQ(writes_, 2);
}

TEST_F(SharedLists, AListIsWrittenAgainWhenItsServicesTheNodesOrTheClusterChange) {
  ask("web");
  state_.appliedIndex = LogIndex(9);
  ask("web");
  EXPECT_EQ(writes_, 1);
  const std::size_t kept = responses_.keptBytes();
  changedAt_ = LogIndex(2);
  ask("web");
  state_.topologyIndex = LogIndex(3);
  ask("web");
  auto facts = std::make_shared<ClusterFacts>(*state_.facts);
  facts->id = ClusterId(4);
  state_.facts = facts;
  ask("web");
  EXPECT_EQ(writes_, 4);
  EXPECT_EQ(responses_.keptBytes(), kept) << "each version replaces the one before";
}

TEST_F(SharedLists, TheListThatWasNotUsedLongestMakesRoom) {
  for (int i = 0; i < 1000; ++i) {
    ask("busy");
    ask("rare" + std::to_string(i), i % 2 == 0 ? 0 : 30'000);
    ASSERT_LE(responses_.keptBytes(), kBudget);
  }
  EXPECT_EQ(writes_, 1001);
  ask("rare0");
  EXPECT_EQ(writes_, 1002);
}

TEST_F(SharedLists, AListBeyondTheBudgetIsSharedOnlyWhileItIsBeingSent) {
  {
    const Response underWay = ask("huge", 2 * kBudget);
    ask("huge", 2 * kBudget);
    EXPECT_EQ(writes_, 1);
    EXPECT_LT(responses_.keptBytes(), 1000u);
  }
  ask("huge", 2 * kBudget);
  EXPECT_EQ(writes_, 2);
}

TEST_F(SharedLists, AWriteThatFailsLeavesNothingBehind) {
  ask("web");
  const auto fails = []() -> std::string { throw std::runtime_error("on purpose"); };
  EXPECT_THROW(responses_.respond(state_, {"web", LogIndex(2)}, fails), std::runtime_error);
  EXPECT_EQ(responses_.keptBytes(), 0u);
}

}  // namespace
}  // namespace clusterkit::http
