#include "node/retirement.hpp"

#include <gmock/gmock.h>

#include "base/exit_code.hpp"
#include "datadir/rejoin_mark.hpp"
#include "node/opened_node.hpp"
#include "support/eventually.hpp"

namespace clusterkit::test {
namespace {

using namespace std::chrono_literals;

class NodeRetirement : public OpenedNode {
 protected:
  void SetUp() override {
    OpenedNode::SetUp();
    retirement_ = std::make_unique<Retirement>(base_, startup_, *member_, settings_.node.dataDir, [this] {
      stoppedBeforeConsensus_ = startup_.stack().consensusRuns();
    });
    onLoop([this] { bootstrap(); });
    ASSERT_TRUE(eventually([this] { return leads(); }, 60s));
  }

  bool leads() {
    return onLoop([this] { return base_.coordinator.leading(); });
  }

  ClusterId storedSuccessor() {
    std::promise<ClusterId> successor;
    onLoop([&] {
      loadIdentity(startup_.stack().store(), [&](const Result<std::optional<Identity>>& found) {
        successor.set_value(found.value().value_or(Identity()).supersededBy);
      });
    });
    return successor.get_future().get();
  }

  const ClusterId later_ = nextGeneration(kCluster, 1).value_or(ClusterId());
  std::unique_ptr<Retirement> retirement_;
  bool stoppedBeforeConsensus_ = false;
};

TEST_F(NodeRetirement, GivesUpTheLeadershipAndKeepsRunningWhenALaterGenerationExists) {
  onLoop([this] { retirement_->retireAsSuperseded(later_); });
  EXPECT_TRUE(stoppedBeforeConsensus_);
  EXPECT_TRUE(eventually([this] { return !leads(); }, 60s));
  EXPECT_TRUE(eventually([this] { return storedSuccessor() == later_; }, 60s));
  EXPECT_THAT(member_->status().node().problem, testing::HasSubstr("has replaced it since a recovery"));
  EXPECT_EQ(exitCode_, std::nullopt);
}

TEST_F(NodeRetirement, RecordsItsOwnClusterAsTheSuccessorWhenItRunsOnACopy) {
  onLoop([this] { retirement_->retireAsDuplicateOf("127.0.0.1:2"); });
  EXPECT_TRUE(eventually([this] { return storedSuccessor() == kCluster; }, 60s));
  EXPECT_THAT(member_->status().node().problem, testing::HasSubstr("is a copy of another"));
  EXPECT_TRUE(log_.has("copied_folder"));
}

TEST_F(NodeRetirement, RecordsNothingWhenTheNodeIsAlreadyStopping) {
  base_.stopping = true;
  onLoop([this] { retirement_->retireAsSuperseded(later_); });
  EXPECT_EQ(storedSuccessor(), ClusterId());
  EXPECT_FALSE(log_.has("superseded"));
}

TEST_F(NodeRetirement, ExitsForGoodWhenAnOperatorHasRemovedIt) {
  onLoop([this] { retirement_->exitAsRemoved({}); });
  EXPECT_EQ(exitCode_, 0);
  EXPECT_FALSE(isMarkedRemoved(settings_.node.dataDir));
}

TEST_F(NodeRetirement, PreparesToJoinAgainWhenItWasRemovedAutomatically) {
  onLoop([this] { retirement_->exitAsRemoved({"127.0.0.1:2"}); });
  EXPECT_EQ(exitCode_, 0);
  EXPECT_TRUE(isMarkedRemoved(settings_.node.dataDir));
}

TEST_F(NodeRetirement, FailsWhenItCannotRecordAnAutomaticRemoval) {
  std::filesystem::create_directories(settings_.node.dataDir / "removed" / "obstacle");
  onLoop([this] { retirement_->exitAsRemoved({"127.0.0.1:2"}); });
  EXPECT_EQ(exitCode_, kExitStore);
}

}  // namespace
}  // namespace clusterkit::test
