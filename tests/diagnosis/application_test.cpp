// What `clusterkit check` says about the followed service and its hooks.
#include <gmock/gmock.h>

#include "diagnosis/application_check.hpp"

namespace clusterkit::diagnosis {
namespace {

ClusterAnswer twoOwners() {
  ClusterAnswer cluster;
  for (const char* id : {"n1", "n2"}) {
    NodeAnswer& node = cluster.nodes.emplace_back();
    node.id = id;
    node.status = "active";
    node.weight = 1;
    node.sinksKnown = true;
  }
  return cluster;
}

TEST(ApplicationCheck, SuggestsFollowingOnlyForACriticalServiceOfAPrimary) {
  ClusterAnswer cluster = twoOwners();
  cluster.criticalAt["kv"] = {"n2"};
  cluster.primaries = {"n1"};
  EXPECT_FALSE(applicationOf(cluster));
  cluster.primaries.insert("n2");
  const Subject subject = applicationOf(cluster).value_or(Subject());
  EXPECT_THAT(subject.summary, testing::HasSubstr("settings follow=kv"));
  EXPECT_THAT(subject.findings, testing::IsEmpty());
}

TEST(ApplicationCheck, FailsForADeregisteredServiceAndMentionsOneThatNeverExisted) {
  ClusterAnswer cluster = twoOwners();
  cluster.followed = "kv";
  cluster.nodes[0].application = "failed";
  const Subject subject = applicationOf(cluster).value_or(Subject());
  EXPECT_THAT(subject.summary, testing::HasSubstr("never registered on n2"));
  EXPECT_THAT(subject.findings, testing::ElementsAre(testing::HasSubstr("deregistered on n1,")));
}

TEST(ApplicationCheck, NamesANodeWithoutTheHookAndAServerThatNeverAnnouncedAStart) {
  ClusterAnswer cluster = twoOwners();
  cluster.followed = cluster.nodes[1].announcedService = "kv";
  cluster.registeredAt = {"n1", "n2"};
  cluster.nodes[0].copyHook.emplace().state = "running";
  const Subject subject = applicationOf(cluster).value_or(Subject());
  EXPECT_THAT(subject.summary, testing::EndsWith("has never run on n1"));
  EXPECT_THAT(subject.findings, testing::ElementsAre(testing::HasSubstr("no copy hook on n2:")));
  cluster.warningAt = {"n1"};
  EXPECT_THAT(applicationOf(cluster).value_or(Subject()).findings,
              testing::Contains(testing::HasSubstr("exit with 2")));
}

}  // namespace
}  // namespace clusterkit::diagnosis
