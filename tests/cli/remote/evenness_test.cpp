// `clusterkit move` and `unpin`, and what `check` says of an uneven map.
#include "diagnosis/evenness.hpp"

#include <gmock/gmock.h>

#include "cli/command_fixture.hpp"
#include "cli/remote/http_source.hpp"

namespace clusterkit::cli {
namespace {

class UnevenMap : public clusterkit::test::CommandTest {
 protected:
  UnevenMap() {
    cluster_.upgrade();
    cluster_.apply(SetRebalancePolicy{});
  }
  std::vector<std::string> findings() const {
    http::HttpClient client(address_);
    HttpSource source(client);
    return findingsOn(diagnosis::askEvenness(source));
  }
};

TEST_F(UnevenMap, IsWhatTheLeaderWouldChange) {
  EXPECT_THAT(findings(), testing::IsEmpty());
  cluster_.plan.moves = {{PartitionId(1), {MemberId(1)}, {MemberId(2)}, {MemberId(1)}}};
  EXPECT_THAT(findings(),
              testing::ElementsAre(testing::StartsWith("the copies are uneven (node-1 has "),
                                   testing::HasSubstr("node-2 has 0 instead of 1): clusterkit rebalance")));
  cluster_.apply(SetRebalancePolicy{{.handoff = HandoffMode::Acknowledged}});
  ASSERT_EQ(post("/v1/rebalance").status, 202);
  EXPECT_THAT(findings(), testing::IsEmpty()) << "a rebalance is in progress";
}

TEST_F(UnevenMap, APinIsListedAndNamedUntilItsNodeIsThePrimary) {
  EXPECT_EQ(run("move", {"1", "node-1"}), "partition-1 is pinned to node-1, which is its primary\n");
  EXPECT_EQ(run("move", {"1", "node-2"}),
            "partition-1 is pinned to node-2, which becomes its primary with the next rebalance\n");
  EXPECT_THAT(refusalOf<RequestRefused>("move", {"tenant01", "w1"}),
              testing::HasSubstr("clusterkit group pin"));
  EXPECT_THAT(run("move", {"partition-1", "node-2"}, Output::Json),
              testing::HasSubstr(R"("pinned_to":"node-2")"));
  EXPECT_THAT(run("partitions", {}), testing::HasSubstr("PINNED TO"));
  EXPECT_THAT(findings(),
              testing::ElementsAre(testing::HasSubstr("partition-1 is at node-1 instead of node-2")));
  EXPECT_EQ(run("unpin", {"1"}), "partition-1 is not pinned\n");
  EXPECT_THAT(run("partitions", {}), testing::Not(testing::HasSubstr("PINNED TO")));
  EXPECT_THAT(refusalOf<RequestRefused>("move", {"1", "node-9"}),
              testing::StartsWith("there is no node node-9"));
}

TEST(EvennessFindings, NameTheNodesTheNumbersAndTheRemedy) {
  diagnosis::EvennessResponse map;
  map.primaries = {{"n1", {0, 21}}, {"n2", {64, 22}}, {"n3", {0, 21}}, {"n4", {5, 5}}};
  const std::string uneven =
      "the primaries are uneven (n2 has 64 instead of 22, n1 has 0 instead of 21, n3 has 0 instead of 21): ";
  EXPECT_THAT(
      findingsOn(map),
      testing::ElementsAre(uneven + "clusterkit rebalance spreads them now, and with clusterkit rebalance "
                                    "settings even_after=1m the cluster does it automatically"));
  map.evenAfter = "30s";
  EXPECT_THAT(findingsOn(map), testing::ElementsAre(testing::HasSubstr("up and in sync for 30s")));
  map.cancelled = true;
  EXPECT_THAT(findingsOn(map), testing::ElementsAre(testing::HasSubstr("was cancelled")));
  for (const char* node : {"n5", "n6", "n7", "n8"}) map.primaries[node] = {1, 2};
  EXPECT_THAT(findingsOn(map), testing::ElementsAre(testing::HasSubstr("n6 has 1 instead of 2 and 2 more)")));
}

}  // namespace
}  // namespace clusterkit::cli
