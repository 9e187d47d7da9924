#include "parts/acknowledgements.hpp"

#include <gtest/gtest.h>

#include "parts/values.hpp"

namespace clusterkit::raft::test::parts {
namespace {

TEST(AcknowledgementsTest, AcknowledgesOnlyWhatIsBothVerifiedAndDurable) {
  Acknowledgements acks;
  acks.verifyUpTo(at(5));
  acks.verifyUpTo(at(4));
  EXPECT_EQ(acks.take(at(3)), at(3));
  EXPECT_EQ(acks.take(at(9)), at(5));
}

TEST(AcknowledgementsTest, SyncCausesAnAcknowledgementOnlyIfTheLeaderLearnsSomething) {
  Acknowledgements acks;
  acks.verifyUpTo(at(5));
  acks.noteSent(at(3));
  acks.scheduleIfAdvanced(at(3));
  EXPECT_FALSE(acks.isDue());
  acks.scheduleIfAdvanced(at(5));
  EXPECT_TRUE(acks.isDue());
  acks.take(at(5));
  acks.scheduleIfAdvanced(at(9));
  EXPECT_FALSE(acks.isDue());
}

}  // namespace
}  // namespace clusterkit::raft::test::parts
