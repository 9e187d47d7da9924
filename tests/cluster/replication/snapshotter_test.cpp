#include "cluster/replication/snapshotter.hpp"

#include <gtest/gtest.h>

#include "host/ports/runtime_fakes.hpp"

namespace clusterkit::test {
namespace {

// The store is never opened, so every write fails.
TEST(SnapshotRetries, OverlappingWritesThatFailLeaveOneRetryWhichEndsWithItsOwner) {
  FakeNode node;
  PluginStack& stack = node.make();
  BackgroundWork background{node.loop, nullptr};
  {
    Snapshotter snapshotter{node.loop, background, stack.store(), stack.consensus(), node.log};
    snapshotter.write({}, {});
    snapshotter.write({}, {});
    node.scheduler.runFor(std::chrono::seconds(1));
    ASSERT_EQ(node.log.count("snapshot_failed"), 2U);
    node.scheduler.runFor(std::chrono::seconds(2));
    ASSERT_EQ(node.log.count("snapshot_failed"), 3U);
  }
  node.scheduler.runFor(std::chrono::seconds(10));
  EXPECT_EQ(node.log.count("snapshot_failed"), 3U);
}

}  // namespace
}  // namespace clusterkit::test
