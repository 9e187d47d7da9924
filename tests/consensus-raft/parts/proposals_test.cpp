#include "parts/proposals.hpp"

#include <gtest/gtest.h>

#include "parts/values.hpp"

namespace clusterkit::raft::test::parts {
namespace {

TEST(ProposalsTest, DrainsCommandsInOrderWithoutCopyingTheirBytes) {
  Proposals proposals;
  const Propose event{{bytes("a"), bytes("b")}, Handle{7}};
  proposals.gather(event);
  std::size_t count = 0;
  proposals.drain([&](Bytes&& command, Handle handle) {
    EXPECT_EQ(handle.value, 7 + count);
    EXPECT_TRUE(command.view().data() == event.commands.at(count++).view().data());
  });
  EXPECT_EQ(count, 2u);
  EXPECT_EQ(proposals.gathered(), 0u);
}

TEST(ProposalsTest, CommittedProposalStaysUntilItIsApplied) {
  Proposals proposals;
  Ready ready;
  for (const std::uint64_t i : {1, 2, 3}) proposals.track(at(i), Handle{i});
  EXPECT_EQ(proposals.takeUncommitted(at(2)), Handle{3});
  EXPECT_FALSE(proposals.takeUncommitted(at(2)));
  proposals.finishApplied(at(1), ready);
  EXPECT_EQ(takeResults(ready), (Results{{1, OutcomeCode::Ok}}));
  proposals.finishApplied(at(3), ready);
  EXPECT_EQ(takeResults(ready), (Results{{2, OutcomeCode::Ok}}));
}

}  // namespace
}  // namespace clusterkit::raft::test::parts
