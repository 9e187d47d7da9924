// The line `groups` of `clusterkit check`, and what a restore says of groups.
#include "diagnosis/group_check.hpp"

#include "cli/groups/group_command_fixture.hpp"
#include "cli/local/new_life.hpp"
#include "cli/remote/http_source.hpp"
#include "cluster/codec/token_text.hpp"

namespace clusterkit::cli {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class GroupCheck : public test::GroupCommandTest {
 protected:
  // Each function of `meanwhile` runs before one further request.
  std::optional<diagnosis::GroupsReport> checked(std::vector<std::function<void()>> meanwhile = {}) const {
    http::HttpClient client(address_, {}, nullptr, std::make_shared<http::ClientAccess>(login_));
    std::size_t looks = 0;
    HttpSource source(client);
    return diagnosis::checkGroups(source, [&] {
      if (looks == meanwhile.size()) return false;
      meanwhile[looks++]();
      return true;
    });
  }
  Arguments findings(std::vector<std::function<void()>> meanwhile = {}) const {
    return checked(std::move(meanwhile)).value().findings;
  }

  http::ClientAccess login_;
};

TEST_F(GroupCheck, HasNoLineWithoutGroups) {
  run("group delete mail", {});
  EXPECT_FALSE(checked());
}

TEST_F(GroupCheck, NamesPartitionsWithoutAWorkerAndWhy) {
  EXPECT_THAT(
      findings(),
      ElementsAre("mail has 4 partitions without a worker (partition-0, partition-1, partition-2, ...): no "
                  "worker runs; start one (docs/develop/workers.md), or clusterkit group delete mail; if "
                  "that is intended, clusterkit group pause mail"));
  join("ann");
  run("group set mail delay=1m", {});
  EXPECT_THAT(findings(), ElementsAre(HasSubstr("the first plan waits for more workers")));
  give("ann", {0, 1, 3});
  EXPECT_THAT(findings(),
              ElementsAre(HasSubstr("1 partition without a worker (partition-2): it has workers")));
  run("group drain mail ann", {});
  EXPECT_THAT(findings(), ElementsAre(HasSubstr("clusterkit group undrain mail ann")));
}

TEST_F(GroupCheck, PassesWhenAGroupIsIdleOnPurpose) {
  run("group pause mail", {});
  EXPECT_TRUE(findings().empty());
  run("group resume mail", {});
  EXPECT_EQ(findings().size(), 1U);
  run("group set mail allow_empty=true", {});
  EXPECT_TRUE(findings().empty());
}

TEST_F(GroupCheck, PassesWhilePartitionsAreHandedOver) {
  join("ann");
  join("bob");
  give("ann", {0, 1});
  give("bob", {2});
  EXPECT_THAT(findings({[] {},
                        [this] {
                          give("bob", {3});
                          leave("bob");  // partition-3 is free again, but it has been held in between.
                        }}),
              IsEmpty());
}

TEST_F(GroupCheck, PassesWithinTheGrace) {
  run("group set mail grace=1m", {});
  join("ann");
  give("ann", {0, 1, 2, 3});
  leave("ann");
  EXPECT_EQ(checked().value().summary, "1 with 4 partitions and 1 worker, 4 reserved for a worker's return");
  EXPECT_THAT(findings(), IsEmpty());
}

TEST_F(GroupCheck, CountsByMetricsForATokenWithoutTheRule) {
  const std::string secret(43, 's');
  cluster_.apply(CreateToken{"old", secretHash(secret), {parseRule("nodes=read")}});
  login_.token = "ck.old." + secret;
  join("ann");
  give("ann", {0});
  EXPECT_THAT(findings(), ElementsAre("mail has 3 partitions without a worker: this token lacks the "
                                      "permission groups=read, which would show why"));
  EXPECT_THAT(findings({[this] { give("ann", {1, 2, 3}); }}), IsEmpty());
}

TEST_F(GroupCheck, NamesTheWaitThatARestoreHasAnnounced) {
  const ClusterState copy = *cluster_.state();
  const ClusterId next(copy.facts->id.value + (1U << 16));
  const ClusterState restored = restoredState(copy, {next, MemberId(1), {}, {}, copy.lastStamp, {}});
  EXPECT_THAT(differencesOf(copy, restored).back().text, HasSubstr("all workers of mail join again"));
  ASSERT_TRUE(cluster_.apply(RecoverCluster{copy.facts->id, next, MemberId(1), 1}).applied());
  EXPECT_THAT(findings(), ElementsAre(HasSubstr("nothing is granted for 1m; if no worker from before runs")));
  run("group resume mail", {});
  EXPECT_THAT(findings(), ElementsAre(HasSubstr("no worker runs")));
}

}  // namespace
}  // namespace clusterkit::cli
