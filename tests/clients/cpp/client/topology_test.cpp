#include "clients/cpp/client/topology.hpp"

#include <gtest/gtest.h>

#include "base/cluster_generation.hpp"

namespace clusterkit {
namespace {

Topology mapOf(ClusterId cluster, std::uint64_t index) {
  return {.cluster = cluster, .index = LogIndex(index), .partitions = {}, .nodes = {}};
}

TEST(Topology, GivesWayToALaterOneAndToAnotherCluster) {
  const ClusterId cluster = foundingId(1), founded = foundingId(std::uint64_t{7} << 32);
  EXPECT_TRUE(isNewer(mapOf(cluster, 9), mapOf(cluster, 8)));
  EXPECT_FALSE(isNewer(mapOf(cluster, 8), mapOf(cluster, 9)));
  EXPECT_TRUE(isNewer(mapOf(founded, 1), mapOf(cluster, 9)));
}

TEST(Topology, StaysWithTheRecoveredClusterWhenANodeWasLeftBehind) {
  const ClusterId cluster = foundingId(1), recovered = nextGeneration(cluster, 2).value();
  EXPECT_TRUE(isNewer(mapOf(recovered, 1000), mapOf(cluster, 9)));
  EXPECT_FALSE(isNewer(mapOf(cluster, 10), mapOf(recovered, 1000)));
}

}  // namespace
}  // namespace clusterkit
