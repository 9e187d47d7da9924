#include "config/fixed_facts.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace clusterkit {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

TEST(FixedFacts, WhatTheClusterWasCreatedWithIsNoDifference) {
  ClusterFacts configured, cluster;
  cluster.id = ClusterId(7);
  cluster.seed = HashSeed{1};
  EXPECT_THAT(differingFacts(configured, cluster), IsEmpty());
}

TEST(FixedFacts, EveryChangedKeyIsNamedWithBothValuesAndWhyItDoesNotCount) {
  ClusterFacts configured, cluster;
  configured.name = "blue";
  configured.valueQuotaBytes = 1 << 20;
  configured.eventsRetain = 200;
  cluster.name = "green";
  cluster.valueQuotaBytes = 3 << 20;
  cluster.eventsRetain = 400;
  const std::string fixed = "it was fixed when the cluster was created";
  const std::string changeable = "it is a cluster setting; run clusterkit settings ";
  EXPECT_THAT(differingFacts(configured, cluster),
              ElementsAre(FixedFact{"cluster.name", "blue", "green", fixed},
                          FixedFact{"cluster.value_quota", "1MiB", "3MiB", changeable + "value_quota=1MiB"},
                          FixedFact{"events.retain", "200", "400", changeable + "events.retain=200"}));
}

}  // namespace
}  // namespace clusterkit
