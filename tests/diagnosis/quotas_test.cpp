// `clusterkit check` tells of a quota before it refuses anything.
#include <gmock/gmock.h>

#include "diagnosis/diagnosis.hpp"

namespace clusterkit::diagnosis {
namespace {

TEST(QuotaDiagnosis, NamesEachThatIsAlmostUsedUpAndWhatRaisesIt) {
  ClusterResponse cluster;
  cluster.quotas = {{"values", "value_quota", 800, 1000}};
  EXPECT_NE(diagnose(cluster).back().name, "quotas");
  cluster.quotas.push_back({"services", "service_quota", 3 << 20, 1 << 20});
  cluster.quotas.push_back({"tokens", "", 801, 1000});
  const Subject quotas = diagnose(cluster).back();
  EXPECT_EQ(quotas.summary, "2 almost used up");
  EXPECT_THAT(quotas.findings,
              testing::ElementsAre(
                  "services take 3 MiB of 1 MiB, and writes beyond that are refused: remove unused entries, "
                  "or raise service_quota with clusterkit settings (docs/reference/limits.md)",
                  testing::EndsWith("remove unused entries (docs/reference/limits.md)")));
}

TEST(QuotaDiagnosis, FailsAboveFourFifthsOfACountLimit) {
  ClusterResponse cluster;
  cluster.counts = {{"sessions", 8000, 10'000}};
  EXPECT_NE(diagnose(cluster).back().name, "quotas");
  cluster.counts.push_back({"group_partitions", 80'001, 100'000});
  EXPECT_THAT(diagnose(cluster).back().findings,
              testing::ElementsAre("the cluster has 80001 of at most 100000 group partitions, and more are "
                                   "refused: remove unused ones (docs/reference/limits.md)"));
}

}  // namespace
}  // namespace clusterkit::diagnosis
