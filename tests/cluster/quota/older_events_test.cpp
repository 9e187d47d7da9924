// The rare events that the state keeps after they have left its window.
#include "cluster/quota/older_events.hpp"

#include "cluster/codec/event_codec.hpp"
#include "cluster/quota/quota_fixture.hpp"

namespace clusterkit {
namespace {

class OlderEvents : public QuotaFixture {
 protected:
  static constexpr std::uint32_t kRetain = 100;

  void foundAt(FeatureLevel level) { foundSmall(level, {.replicationFactor = 2, .eventsRetain = kRetain}); }
  void flood() {
    for (std::uint32_t i = 0; i < kRetain; ++i) run(SetValue{"k", std::to_string(i), {}});
  }
  std::shared_ptr<const ClusterEvent> failNode() {
    setStatus(2, NodeStatus::Down);
    EXPECT_EQ(eventTypes().at(0), "node_leave");
    return events_.at(0);
  }
};

TEST_F(OlderEvents, KeepAFailureThatWritesHavePushedOutOfTheWindow) {
  foundAt(kNewestLevel);
  const auto leave = failNode();
  flood();
  EXPECT_EQ(findEvent(state(), leave->seq), nullptr);
  ASSERT_NE(findRetainedEvent(state(), leave->seq), nullptr);
  EXPECT_EQ(eventJson(*findRetainedEvent(state(), leave->seq)), eventJson(*leave));
  EXPECT_EQ(oldestRareEvent(state()), EventSeq(1));

  const std::uint64_t hash = state().olderEvents.hash();
  flood();
  EXPECT_EQ(state().olderEvents.hash(), hash) << "writes add nothing, and push nothing out";
}

TEST_F(OlderEvents, AreNotKeptWhileNodesOfTheLastReleaseMayRun) {
  foundAt(kOlderEventsLevel - 1);
  failNode();
  flood();
  EXPECT_TRUE(state().olderEvents.empty());
  EXPECT_EQ(oldestRareEvent(state()), state().oldestEvent());
}

TEST_F(OlderEvents, AreInSnapshotsAndInTheHash) {
  foundAt(kNewestLevel);
  const auto leave = failNode();
  flood();
  auto read = readSnapshot(writeSnapshot(state()));
  ASSERT_TRUE(std::holds_alternative<ClusterState>(read));
  ClusterState& copy = std::get<ClusterState>(read);
  EXPECT_EQ(eventJson(*findRetainedEvent(copy, leave->seq)), eventJson(*leave));
  EXPECT_EQ(copy.olderEvents.weight(), state().olderEvents.weight());
  copy.olderEvents.erase(BigEndianKey(leave->seq));
  EXPECT_NE(stateHash(copy), stateHash(state()));
}

TEST_F(OlderEvents, ASnapshotIsRefusedIfOneOfThemIsAlsoInTheWindow) {
  foundAt(kNewestLevel);
  const auto leave = failNode();
  ClusterState wrong = state();
  ASSERT_TRUE(keepAsOlderEvent(wrong, leave->seq, leave->body.index(), encodeEvent(*leave)));
  EXPECT_TRUE(std::holds_alternative<SnapshotError>(readSnapshot(writeSnapshot(wrong))));
}

TEST_F(OlderEvents, AreCompleteFromTheOldestOneWhenTheirNumberIsAtTheLimit) {
  foundAt(kNewestLevel);
  std::vector<EventSeq> actions;
  for (std::size_t n = 0; n < kMaxOlderEvents + 50; ++n) {
    run(PinPrimary{PartitionId(0), idOf(n % 2 == 0 ? 1 : 2)});
    ASSERT_EQ(eventTypes(), std::vector<std::string>{"admin_action"});
    actions.push_back(events_[0]->seq);
    run(SetValue{"k", std::to_string(n), {}});
  }
  flood();
  EXPECT_EQ(oldestRareEvent(state()), actions[50]);
  for (std::size_t n = 0; n < actions.size(); ++n)
    ASSERT_EQ(findRetainedEvent(state(), actions[n]) != nullptr, n >= 50) << n;
}

TEST_F(OlderEvents, StayWithinTheirBytesWhenEachListsManyPartitions) {
  foundAt(kNewestLevel);
  ClusterEvent event = *failNode();
  flood();
  std::get<NodeLeave>(event.body).partitionsOwned.assign(65'536, PartitionId(60'000));
  ClusterState full = state();
  for (int n = 0; n < 30; ++n) {
    event.seq = EventSeq(full.nextEvent.value++);
    full.events.append(event.seq, event.body.index(), encodeEvent(event));
  }
  while (!full.events.empty()) dropOldestEvent(full);
  EXPECT_LE(full.olderEvents.weight(), kMaxOlderEventBytes);
  EXPECT_GT(full.olderEvents.weight(), kMaxOlderEventBytes - encodeEvent(event).size());
  EXPECT_EQ(oldestRareEvent(full).value + full.olderEvents.size(), full.nextEvent.value) << "the newest stay";
}

}  // namespace
}  // namespace clusterkit
