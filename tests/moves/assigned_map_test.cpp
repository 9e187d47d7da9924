#include "controller/planning/assigned_map.hpp"

#include "moves/tracked_fixture.hpp"

namespace clusterkit {
namespace {

class AssignedMapTest : public TrackedFixture {
 protected:
  std::string assigned() { return numbers(map_.update(state())->ownersOf(kFirst)); }

  AssignedMap map_;
};

TEST_F(AssignedMapTest, IsTheMapOfTheStateWithoutTracking) {
  bootstrap(2, owners({1, 2}));
  EXPECT_EQ(map_.update(state()), state().partitions);
}

TEST_F(AssignedMapTest, HasTheTargetOfAMoveAndStaysTheSameObjectWhileItAdvances) {
  bootstrapTracked(3, owners({1, 2}));
  EXPECT_EQ(assigned(), " 1 2");
  beginMove(owners({3, 2}));
  EXPECT_EQ(assigned(), " 3 2");
  const auto during = map_.update(state());
  copies(3);
  EXPECT_EQ(map_.update(state()), during);
  finishCopies();
  EXPECT_EQ(map_.update(state()), during);
}

TEST_F(AssignedMapTest, KeepsAnUnlistedOwnerAndFollowsAFailover) {
  bootstrapTracked(2, owners({1, 2}));
  EXPECT_EQ(assigned(), " 1 2");
  killProgram(1);
  EXPECT_EQ(assigned(), " 2 1");
}

TEST_F(AssignedMapTest, ReturnsToTheOldOwnersWhenTheMoveIsCanceled) {
  bootstrapTracked(3, owners({1, 2}));
  beginMove(owners({3, 2}));
  EXPECT_EQ(assigned(), " 3 2");
  must(ControlRebalance{{}, ControlRebalance::Action::Cancel});
  EXPECT_EQ(assigned(), " 1 2");
}

}  // namespace
}  // namespace clusterkit
