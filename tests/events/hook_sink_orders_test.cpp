// Tests a sink that is a data hook, while the cluster tracks copies.
#include "hook_sink_fixture.hpp"

namespace clusterkit::test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Pair;

class DataHookSink : public HookSinkTest {
 protected:
  DataHookSink() {
    rules_.movesData = true;
    history_.state.tracksCopies = true;
    initial_ = SinkCursor{};
    start();
  }

  // The sink's own node is n1.
  void order(std::uint32_t partition, const NodeId& target = "n1") {
    history_.add(PartitionChange{
        PartitionId(partition), {"n2"}, target, ChangeReason::Rebalance, "n2", "n2", Epoch(1)});
    tell();
  }
  const std::map<PartitionId, std::string>& errors() const { return sink_->hookRun().value().failed->errors; }
  Duration timeOfNextCall() const { return port_->open.front().deadline - loop_.now(); }
};

TEST_F(DataHookSink, LeavesTheRetryOfAFailedCopyToTheCluster) {
  order(4);
  order(5);
  port_->answer({Status::Retry, "no route to n2", {}});
  port_->answer();
  scheduler_.runFor(1min);
  EXPECT_THAT(port_->seen, ElementsAre(1, 2));
  EXPECT_EQ(sink_->hookRun().value().handled, EventSeq(2));
  EXPECT_THAT(errors(), ElementsAre(Pair(PartitionId(4), HasSubstr("no route to n2"))));
  EXPECT_EQ(letter(), "");
  order(4);
  port_->answer();
  EXPECT_THAT(errors(), IsEmpty());
}

using PresumedDataHookSink = HookSinkTest;

TEST_F(PresumedDataHookSink, OnlyListensInAnUpgradedCluster) {
  rules_.movesData = rules_.isPresumedToMoveData = true;
  history_.state.tracksCopies = true;
  initial_ = SinkCursor{};
  start();
  history_.add(PartitionChange{PartitionId(4), {"n2"}, "n1", ChangeReason::Rebalance, "n2", "n2", Epoch(1)});
  tell();
  port_->answer({Status::Retry, "the receiver is down", {}});
  scheduler_.runFor(5s);
  EXPECT_THAT(port_->seen, ElementsAre(1, 1));
  EXPECT_FALSE(sink_->hookRun());
  EXPECT_FALSE(sink_->status().movesData);

  history_.state.checksHost = true;
  tell();
  EXPECT_TRUE(sink_->hookRun());
}

TEST_F(DataHookSink, RetriesAnOrderToAnotherNodeItself) {
  order(4, "n3");
  port_->answer({Status::Retry, "not now", {}});
  scheduler_.runFor(5s);
  EXPECT_THAT(port_->seen, ElementsAre(1, 1));
  EXPECT_THAT(errors(), IsEmpty());
}

TEST_F(DataHookSink, DoublesTheTimeOnlyForThePartitionWhoseCopyExceedsIt) {
  for (const int factor : {1, 2, 4}) {
    order(4);
    EXPECT_EQ(timeOfNextCall(), factor * rules_.timeout);
    port_->answer({Status::Timeout, "killed", {}});
  }
  order(5);
  EXPECT_EQ(timeOfNextCall(), rules_.timeout);
  port_->answer();
  order(4, "n3");
  EXPECT_EQ(timeOfNextCall(), rules_.timeout);
}

TEST_F(DataHookSink, FinishesNoCopyWhenItsCursorIsMovedPastIt) {
  order(4);
  std::optional<Result<SinkStatus>> moved;
  sink_->replay(EventSeq(1), remember(moved));
  ASSERT_TRUE(moved && *moved);
  EXPECT_EQ(sink_->hookRun().value().missed, EventSeq(1));
}

TEST_F(HookSinkTest, ASinkThatOnlyListensIsNoDataHook) {
  start();
  EXPECT_FALSE(sink_->hookRun());
}

}  // namespace
}  // namespace clusterkit::test
