// What `clusterkit check` says about the followed service and its hooks.
#include <gmock/gmock.h>

#include "diagnosis/application_check.hpp"
#include "diagnosis/partition_check.hpp"

namespace clusterkit::diagnosis {
namespace {

ClusterResponse twoOwners() {
  ClusterResponse cluster;
  for (const char* id : {"n1", "n2"}) {
    NodeResponse& node = cluster.nodes.emplace_back();
    node.id = id;
    node.status = "active";
    node.weight = 1;
    node.sinksKnown = true;
  }
  return cluster;
}

TEST(ApplicationCheck, SaysNothingWithoutAFollowedServiceOrHooks) {
  EXPECT_FALSE(applicationOf(twoOwners()));
}

TEST(ApplicationCheck, FailsForADeregisteredServiceAndMentionsOneThatNeverExisted) {
  ClusterResponse cluster = twoOwners();
  cluster.followed = "kv";
  cluster.nodes[0].application = "failed";
  const Subject subject = applicationOf(cluster).value_or(Subject());
  EXPECT_THAT(subject.warnings, testing::ElementsAre(testing::HasSubstr("never registered on n2")));
  EXPECT_THAT(subject.findings, testing::ElementsAre(testing::HasSubstr("deregistered on n1,")));
}

TEST(ApplicationCheck, NamesANodeWithoutTheHookAndAServerThatNeverAnnouncedAStart) {
  ClusterResponse cluster = twoOwners();
  cluster.followed = cluster.nodes[1].announcedService = "kv";
  cluster.registeredAt = {"n1", "n2"};
  cluster.nodes[0].copyHook.emplace().state = "running";
  const Subject subject = applicationOf(cluster).value_or(Subject());
  EXPECT_THAT(subject.warnings, testing::ElementsAre(testing::HasSubstr("has not run on n1 since joining")));
  EXPECT_THAT(subject.findings, testing::ElementsAre(testing::HasSubstr("no copy hook on n2:")));
  cluster.warningAt = {"n1"};
  EXPECT_THAT(applicationOf(cluster).value_or(Subject()).findings,
              testing::Contains(testing::HasSubstr("exit with 2")));
}

class ShardedCheck : public testing::Test {
 protected:
  ShardedCheck() {
    cluster_.leader = "n1";
    cluster_.followed = "kv";
    cluster_.safe = cluster_.hasHookApplications = true;
    cluster_.registeredAt = {"n1", "n2"};
    cluster_.owners = cluster_.inSync = {cluster_.registeredAt};
    cluster_.partitions = 8;
    cluster_.replicationFactor = 2;
    for (NodeResponse& node : cluster_.nodes) {
      node.announcedService = "kv";
      node.copyHook = SinkAnswer{"shards", "running", ""};
    }
  }
  SinkAnswer& secondHook() { return cluster_.nodes[1].copyHook.emplace(SinkAnswer{"shards", "running", ""}); }
  void emptySecondServer() {
    cluster_.inSync = {{"n1"}};
    cluster_.catchingUp = {"n2"};
    cluster_.withFewCopies = 8;
  }
  void expectLines(std::vector<std::string> Subject::*kind, const std::vector<std::string>& patterns) const {
    std::vector<std::string> lines;
    for (const Subject& subject : diagnose(cluster_))
      lines.insert(lines.end(), (subject.*kind).begin(), (subject.*kind).end());
    ASSERT_EQ(lines.size(), patterns.size()) << testing::PrintToString(lines);
    for (std::size_t i = 0; i < lines.size(); ++i) EXPECT_THAT(lines[i], testing::ContainsRegex(patterns[i]));
  }

  ClusterResponse cluster_ = twoOwners();
};

TEST_F(ShardedCheck, NamesABrokenHookBeforeItsConsequenceEvenWhenItsErrorIsHidden) {
  emptySecondServer();
  EXPECT_EQ(partitionsOf(cluster_).summary, "8; 1 of 2 copies each");
  expectLines(&Subject::findings, {"being copied to n2"});
  for (const std::string state : {"running", "paused", "standby", "stuck", "failed", "restarting"}) {
    SinkAnswer& hook = secondHook();
    hook.state = state;
    hook.attempts = state == "running" ? 1 : 0;
    expectLines(&Subject::findings, {"^sink shards of n2", "copies, because a copy hook[a-z ]*$"});
    expectLines(&Subject::warnings, {"not working on n2"});
  }
}

TEST_F(ShardedCheck, OnlyWarnsOfTheFirstFailuresWhenNoCopyIsMissing) {
  secondHook().attempts = 2;
  expectLines(&Subject::findings, {});
  secondHook().attempts = 3;
  expectLines(&Subject::findings, {"failed 3 times"});
}

TEST_F(ShardedCheck, DoesNotBlameTheHookWhenItsServerIsDown) {
  emptySecondServer();
  secondHook().attempts = 5;
  cluster_.nodes[1].application = "failed";
  cluster_.failingAt = {"n2"};
  expectLines(&Subject::findings, {"fails at n2", "because service kv is not passing$"});
}

TEST_F(ShardedCheck, NamesCopiesThatStartOverBeforeTheFailureThatTheyCause) {
  SinkAnswer& hook = secondHook();
  hook.lastError = "copies start over";
  hook.attempts = 1;
  cluster_.nodes[1].application = "failed";
  cluster_.failingAt = {"n2"};
  expectLines(&Subject::warnings, {});
  hook.attempts = 3;
  expectLines(&Subject::findings, {"3 times: copies start over$", "fails at n2"});
}

TEST_F(ShardedCheck, SuggestsNoPromotionWhileAHookIsMissing) {
  cluster_.offline = cluster_.withoutWhole = 8;
  cluster_.applicationProblems = {"promote"};
  expectLines(&Subject::findings, {"promote"});
  cluster_.nodes[1].copyHook.reset();
  expectLines(&Subject::findings, {"no copy hook on n2", "without an in-sync owner"});
}

TEST_F(ShardedCheck, NamesSafeHandoffWhenNothingCopies) {
  for (NodeResponse& node : cluster_.nodes) node.copyHook.reset();
  cluster_.hasHookApplications = false;
  expectLines(&Subject::warnings, {"no copy hook or ShardedStore"});
  cluster_.replicationFactor = 1;
  expectLines(&Subject::findings, {"no copy hook or ShardedStore"});
  cluster_.replicationFactor = 2;
  emptySecondServer();
  expectLines(&Subject::findings, {"no copy hook or ShardedStore", "because a copy hook"});
  cluster_.hasApplications = cluster_.hasOwnApplications = true;
  expectLines(&Subject::findings, {"being copied"});
}

TEST_F(ShardedCheck, WarnsOfKeptPartitionsAndOfUnknownDataWithoutAnAnnouncedStart) {
  cluster_.nodes[0].unknownData = true;
  expectLines(&Subject::warnings, {});
  cluster_.nodes[0].announcedService.clear();
  secondHook().kept = 3;
  expectLines(&Subject::warnings,
              {"n2 keeps 3 partitions.*adopt.*offline", "not run on n1", "on n1: .*adopt"});
  cluster_.nodes[1].status = "left";
  expectLines(&Subject::warnings, {"undrain n2, clusterkit adopt", "not run", "adopt"});
  expectLines(&Subject::findings, {});
}

TEST_F(ShardedCheck, AdvisesAdoptionForDataThatWasLeftBehindButNotForOutdatedCopies) {
  for (NodeResponse& node : cluster_.nodes) node.unknownData = true;
  secondHook().kept = 3;
  expectLines(&Subject::warnings, {});
  const std::string summary = applicationOf(cluster_).value_or(Subject()).summary;
  EXPECT_THAT(summary, testing::HasSubstr("n2 keeps outdated copies of 3 partitions"));
  EXPECT_THAT(summary, testing::Not(testing::HasSubstr("adopt")));
  cluster_.leftBehind["n2"] = {"partition-5"};
  expectLines(&Subject::warnings, {"^partition-5 .* of n2: clusterkit adopt"});
}

}  // namespace
}  // namespace clusterkit::diagnosis
