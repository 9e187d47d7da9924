// What `clusterkit check` says about dead letters.
#include <gmock/gmock.h>

#include "diagnosis/sink_check.hpp"

namespace clusterkit::diagnosis {
namespace {

TEST(DeadLetterCheck, FailsForNewLettersAndWarnsWhileOldOnesAreStored) {
  using testing::ElementsAre, testing::HasSubstr, testing::IsEmpty;
  ClusterResponse cluster;
  cluster.nodes.emplace_back().id = "n1";
  SinkAnswer& sink = cluster.nodes[0].sinks.emplace_back(SinkAnswer{"pager", "running", "no"});
  sink.storedLetters = 22;
  sink.recentDeadLetters = 2;
  sink.failing = true;
  EXPECT_THAT(sinksOf(cluster).findings, ElementsAre(HasSubstr("2 new dead letters, and stores 22")));
  EXPECT_THAT(sinksOf(cluster).warnings, IsEmpty());

  sink.recentDeadLetters = 0;
  EXPECT_EQ(sinksOf(cluster).summary, "0 of 1 healthy");
  EXPECT_THAT(sinksOf(cluster).warnings, testing::Contains(HasSubstr("has given up its latest event (no)")));

  sink.failing = false;
  EXPECT_THAT(sinksOf(cluster).findings, IsEmpty());
  EXPECT_THAT(sinksOf(cluster).warnings,
              ElementsAre(testing::AllOf(HasSubstr("sink pager of n1 stores 22 dead letters"),
                                         HasSubstr("clusterkit sink send pager --all"))));
  sink.storedLetters = 0;
  EXPECT_THAT(sinksOf(cluster).warnings, IsEmpty());
}

}  // namespace
}  // namespace clusterkit::diagnosis
