#include "node/plugin_swaps.hpp"

#include <gmock/gmock.h>

#include <atomic>

#include "node/opened_node.hpp"
#include "support/eventually.hpp"

namespace clusterkit::test {
namespace {

using namespace std::chrono_literals;

class NodePluginSwaps : public OpenedNode {
 protected:
  void SetUp() override {
    OpenedNode::SetUp();
    swaps_ = std::make_unique<PluginSwaps>(base_, startup_, *member_, settings_, [this] { ++changes_; });
  }
  void stopParts() override { swaps_->stop(); }

  std::unique_ptr<PluginSwaps> swaps_;
  std::atomic<int> changes_ = 0;
};

TEST_F(NodePluginSwaps, ChangesNothingWhenTheConfiguredPluginsAlreadyRun) {
  onLoop([this] {
    swaps_->start();
    bootstrap();
  });
  ASSERT_TRUE(eventually([this] { return base_.coordinator.state()->exists(); }, 60s));
  EXPECT_EQ(changes_, 0);
  EXPECT_THAT(member_->status().plugins(),
              testing::Each(testing::Field(&facade::PluginView::state, "running")));
}

TEST_F(NodePluginSwaps, AllowsANewLogOnlyWhenTheDiskHasSpaceForASnapshot) {
  const auto obstacleWith = [this](std::uintmax_t freeBytes) {
    return onLoop([this, freeBytes] {
      member_->status().readFrom(
          {{}, {}, [freeBytes] {
             return std::optional(std::filesystem::space_info{1u << 30, freeBytes, freeBytes});
           }});
      return swaps_->whyNoNewLog();
    });
  };
  EXPECT_EQ(obstacleWith(1u << 20), "its disk has no space for another snapshot");
  EXPECT_EQ(obstacleWith(64u << 20), "");
}

}  // namespace
}  // namespace clusterkit::test
