// The names of workers.
#include "zone_fixture.hpp"

namespace clusterkit::dns {
namespace {

class GroupNames : public ZoneTest {
 protected:
  void SetUp() override {
    NodeSpec node = nodeSpec(1);
    node.version = versionWithLevel("0.8.0", kOldestLiveLevel);
    run(CreateCluster{clusterFacts(), node, kOldestLiveLevel});
    run(SetGroup{"mail", 4});
    run(SetGroup{.group = "jobs", .addedTasks = {"Example.org"}});
    for (const char* group : {"mail", "jobs"})
      run(ReportWorker{.group = group, .worker = "ann", .run = "1", .address = "10.0.0.7:9000"});
  }
};

TEST_F(GroupNames, LeadToTheHolderOfAPartitionOrAKey) {
  EXPECT_EQ(ask("p3.partition.mail.group.consul").code, Code::NxDomain);
  const LogIndex before = Zone::changedAt(state());
  run(AssignPartitions{"mail", {{"partition-3", "ann"}}});
  EXPECT_GT(Zone::changedAt(state()), before);
  EXPECT_THAT(answers("P3.Partition.MAIL.group.consul"),
              testing::ElementsAre("P3.Partition.MAIL.group.consul A 10.0.0.7"));
  EXPECT_THAT(answers("0000000B.key.mail.group.consul", Type::Srv),
              testing::ElementsAre("0000000B.key.mail.group.consul SRV 1 1 9000 0a000007.addr.dc1.consul"));
  EXPECT_EQ(answers("mail.group.consul").size(), 1U);
}

TEST_F(GroupNames, LeadToTheHolderOfATaskInAnyCase) {
  run(AssignPartitions{"jobs", {{"Example.org", "ann"}}});
  EXPECT_EQ(answers("eXample.ORG.task.jobs.group.consul").size(), 1U);
}

TEST_F(GroupNames, AboveThoseOfWorkersAreNoWrongNames) {
  for (const char* name : {"group.consul", "key.mail.group.consul", "org.task.jobs.group.consul"})
    EXPECT_EQ(ask(name).code, Code::NoError) << name;
  EXPECT_EQ(ask("post.group.consul").code, Code::NxDomain);
}

}  // namespace
}  // namespace clusterkit::dns
