// A store fails while its node lives: writes go on without it, and it counts again when it is well.
#include <gtest/gtest.h>

#include "clients/cpp/sharding/store_world.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// One partition with three whole owners.
class StoreFailureStory : public ::testing::Test {
 protected:
  void SetUp() override {
    ASSERT_EQ(world_.comeToRest(), "");
    const auto owners = world_.state().partitions->ownersOf(PartitionId(0));
    primary_ = owners[0];
    replica_ = owners[1];
    third_ = owners[2];
  }

  // A client asks the primary of the moment, and tries again when it fails.
  Duration timeToWrite() {
    Duration time{};
    for (done_ = false; !done_ && time < 60s; time += 100ms) {
      SimulatedStore& store = world_.store(world_.state().partitions->primaryOf(PartitionId(0)));
      if (store.runs() && time % 1s == 0s) write(store, 1s);
      world_.pass(100ms);
    }
    return time;
  }
  void write(SimulatedStore& store, Duration timeout) {
    store.rules().write("key", "value", world_.now() + timeout, [this](const StoreResult& result) {
      done_ = done_ || result.code == StoreResult::Code::Done;
      reason_ = result.reason;
    });
  }
  bool isWhole(MemberId member) const { return world_.state().copiesOf(PartitionId(0)).isWhole(member); }
  StoreState stateOf(MemberId member) const { return world_.state().findStore(member)->state; }

  StoreWorld world_{1, {.partitions = 1, .replicas = 3}};
  MemberId primary_, replica_, third_;
  bool done_ = false;
  std::string reason_;
};

TEST_F(StoreFailureStory, WritesGoOnWithoutADeadReplica) {
  world_.store(replica_).die();
  write(world_.store(primary_), 1s);
  world_.pass(1100ms);
  EXPECT_EQ(reason_,
            "the store of node-" + std::to_string(replica_.value) + " did not take the write in time");
  EXPECT_LT(timeToWrite(), 4s);
  EXPECT_FALSE(isWhole(replica_));
  world_.pass(1s);
  EXPECT_EQ(stateOf(replica_), StoreState::Silent);
}

TEST_F(StoreFailureStory, AnotherOwnerServesForADeadPrimary) {
  world_.store(primary_).die();
  EXPECT_LT(timeToWrite(), 5s);
  world_.store(primary_).start();
  world_.stopLog(primary_, false);
  EXPECT_EQ(world_.comeToRest(), "");
}

TEST_F(StoreFailureStory, AStoreThatCannotWriteStaysOutUntilItCan) {
  for (const MemberId broken : {replica_, primary_}) {
    world_.store(broken).breakData(true);
    EXPECT_LT(timeToWrite(), 5s);
    world_.pass(60s);
    EXPECT_EQ(stateOf(broken), StoreState::Failing);
    EXPECT_NE(world_.state().findStore(broken)->problem.find("the disk is full"), std::string::npos);
    EXPECT_LT(timeToWrite(), 1s);
    world_.store(broken).breakData(false);
    EXPECT_EQ(world_.comeToRest(), "");
  }
}

TEST_F(StoreFailureStory, AReplicaThatItsPrimaryCannotReachStaysOutUntilItCan) {
  world_.cut(primary_, replica_);
  EXPECT_LT(timeToWrite(), 5s);
  world_.pass(60s);
  EXPECT_EQ(outOfSync(world_.state(), PartitionId(0)), Owners{replica_});
  EXPECT_LT(timeToWrite(), 1s);
  world_.heal();
  EXPECT_EQ(world_.comeToRest(), "");
}

TEST_F(StoreFailureStory, APrimaryThatReachesNoReplicaStaysOutUntilItDoes) {
  world_.blockConnectionsOf(primary_);
  EXPECT_LT(timeToWrite(), 6s);
  world_.pass(60s);
  EXPECT_TRUE(isWhole(replica_) && isWhole(third_));
  EXPECT_FALSE(isWhole(primary_));
  EXPECT_LT(timeToWrite(), 1s);
  world_.heal();
  EXPECT_EQ(world_.comeToRest(), "");
}

TEST_F(StoreFailureStory, APrimaryThatReachesNoReplicaLeavesAlthoughOneIsCatchingUp) {
  const MemberId inSync = std::min(replica_, third_), copier = std::max(replica_, third_);
  world_.blockConnectionsOf(copier);
  world_.store(copier).die();
  world_.store(copier).replaceDisk({});
  world_.store(copier).start();
  world_.stopLog(copier, false);
  world_.pass(2s);
  world_.blockConnectionsOf(primary_);
  EXPECT_LT(timeToWrite(), 7s);
  EXPECT_EQ(world_.state().partitions->primaryOf(PartitionId(0)), inSync);
}

TEST_F(StoreFailureStory, APrimaryKeepsServingIfItsUnreachableReplicasWereDying) {
  world_.blockConnectionsOf(primary_);
  write(world_.store(primary_), 10s);
  world_.pass(2s);
  for (const MemberId member : {replica_, third_}) world_.store(member).die();
  world_.pass(2s);
  ASSERT_NE(world_.state().partitions->primaryOf(PartitionId(0)), primary_);
  EXPECT_LT(timeToWrite(), 4s);
  EXPECT_EQ(world_.state().copiesOf(PartitionId(0)).isolated(), MemberId());
}

TEST_F(StoreFailureStory, NoStoreAcknowledgesAloneIfNoneReachesAnother) {
  for (const MemberId member : {primary_, replica_, third_}) world_.blockConnectionsOf(member);
  EXPECT_GE(timeToWrite(), 60s);
  EXPECT_EQ(world_.state().copiesOf(PartitionId(0)).whole().size(), 2u);
  world_.heal();
  EXPECT_LT(timeToWrite(), 5s);
  EXPECT_EQ(world_.comeToRest(), "");
}

TEST_F(StoreFailureStory, AStoppedStoreHandsOverAndStaysOut) {
  StoreRules& rules = world_.store(primary_).rules();
  ASSERT_TRUE(rules.isInSync());
  rules.stop(StoreExit::Stop);
  EXPECT_EQ(rules.stopProgress(), StopProgress::Unreported);
  for (const Duration time : {1s, 60s}) {
    world_.pass(time);
    EXPECT_EQ(rules.stopProgress(), StopProgress::Done);
    EXPECT_FALSE(rules.isInSync());
    EXPECT_LT(timeToWrite(), 1s);
  }
}

TEST_F(StoreFailureStory, AClosedStoreHandsOverAndStaysInSyncUntilAWriteNeedsIt) {
  StoreRules& rules = world_.store(primary_).rules();
  rules.stop(StoreExit::Close);
  world_.pass(1s);
  EXPECT_EQ(rules.stopProgress(), StopProgress::Done);
  world_.store(primary_).die();
  EXPECT_NE(world_.state().partitions->primaryOf(PartitionId(0)), primary_);
  EXPECT_TRUE(isWhole(primary_));
  EXPECT_LT(timeToWrite(), 1s);
  EXPECT_FALSE(isWhole(primary_));
}

TEST_F(StoreFailureStory, AClosedStoreLeavesTheInSyncSetWhenItTimesOut) {
  world_.store(replica_).rules().stop(StoreExit::Close);
  world_.pass(1s);
  world_.store(replica_).die();
  world_.pass(4s);
  EXPECT_FALSE(isWhole(replica_));
}

TEST_F(StoreFailureStory, StoresThatAreClosedUnderLoadLeaveNoOwnerAlone) {
  world_.store(replica_).rules().stop(StoreExit::Close);
  world_.pass(500ms);
  ASSERT_LT(timeToWrite(), 1s);
  StoreRules& second = world_.store(third_).rules();
  second.stop(StoreExit::Close);
  world_.pass(500ms);
  EXPECT_EQ(second.stopProgress(), StopProgress::Needed);
  world_.store(third_).die();
  write(world_.store(primary_), 1s);
  world_.pass(1s);
  EXPECT_TRUE(isWhole(third_));
}

TEST_F(StoreFailureStory, AClosedStoreDoesNotDelayAClientThatAsksAllOwners) {
  world_.store(replica_).rules().stop(StoreExit::Close);
  world_.pass(1s);
  world_.store(replica_).die();
  ASSERT_TRUE(isWhole(replica_));
  SimulatedStore& primary = world_.store(primary_);
  primary.rules().receive(
      {StoreRequest::Kind::Read, PartitionId(0), primary.map().partitions[0].epoch, "key"},
      [](const StoreReply&) {});
  world_.pass(1s);
  EXPECT_FALSE(isWhole(replica_));
  EXPECT_EQ(stateOf(replica_), StoreState::Failing) << "it has not timed out";
}

// An embedded node stops right after its store, which then stays Failing for as long as the node is away.
TEST_F(StoreFailureStory, AClosedStoreOnANodeThatIsDownLetsTheNextOneHandOver) {
  StateBuilder builder(world_.state());
  const ClusterState& state = builder.state();
  std::uint64_t sequence = 0;
  const auto applies = [&](CommandBody body) {
    const Command command{{MemberId(1), 2, ++sequence}, {}, {}, std::move(body)};
    return builder.apply(LogIndex(state.appliedIndex.value + 1), state.appliedTerm, command).applied();
  };
  const auto closes = [&](MemberId member) {
    return applies(ReportStoreFailure{member, state.findStore(member)->run, StoreState::Running, "closed"});
  };
  ASSERT_TRUE(closes(replica_));
  EXPECT_FALSE(closes(primary_));
  ASSERT_TRUE(applies(SetNodeStatus{replica_, 0, NodeStatus::Down, {}, {}, {}}));
  EXPECT_TRUE(closes(primary_));
  EXPECT_EQ(state.partitions->primaryOf(PartitionId(0)), third_);
  EXPECT_TRUE(state.copiesOf(PartitionId(0)).isWhole(primary_));
}

TEST_F(StoreFailureStory, TheLastStoreToStopWaitsForRunningCopies) {
  for (const MemberId member : {replica_, third_, primary_}) {
    world_.store(member).rules().stop(StoreExit::Stop);
    world_.pass(1s);
  }
  const StoreRules& last = world_.store(primary_).rules();
  EXPECT_EQ(last.stopProgress(), StopProgress::Needed);
  world_.blockConnectionsOf(replica_);
  world_.store(replica_).rules().start(StoreClaim::Complete, [](const auto&) {});
  world_.pass(3s);
  EXPECT_EQ(last.stopProgress(), StopProgress::Waiting);
  world_.heal();
  world_.pass(3s);
  EXPECT_EQ(last.stopProgress(), StopProgress::Done);
}

TEST_F(StoreFailureStory, APrimaryWhoseNodeHearsNothingNewGivesWay) {
  world_.stopLog(primary_, true);
  SimulatedStore& replica = world_.store(replica_);
  const OwnershipMap known = replica.map();
  replica.die();
  replica.hear(known);
  replica.start();  // a new epoch
  world_.pass(1s);
  EXPECT_LT(timeToWrite(), 5s);
  EXPECT_TRUE(isWhole(replica_) && isWhole(third_)) << "they have done nothing wrong";
  world_.stopLog(primary_, false);
  EXPECT_EQ(world_.comeToRest(), "");
}

TEST_F(StoreFailureStory, OwnersMarkANewEpochBeforeTheyTakeAWriteOfIt) {
  const PartitionId partition(0);
  OwnershipMap map = world_.store(primary_).map();
  map.epoch.value += 100;
  PartitionOwnership sameOwners = map.partitions[0];
  const Epoch epoch = sameOwners.epoch = map.epoch;
  map.partitions = map.partitions.with({{0, sameOwners}});
  for (const MemberId owner : {primary_, replica_, third_}) world_.store(owner).hear(map);
  timeToWrite();
  for (const MemberId owner : {primary_, third_}) {
    const auto& mark = world_.store(owner).disk().at(partition).at(markKey(partition));
    EXPECT_EQ(parseMark(partition, mark.version.writer).value().mark.epoch, epoch) << owner.value;
  }
}

TEST_F(StoreFailureStory, AFormerOwnerDropsItsDataOnlyWhenAnotherOneServes) {
  timeToWrite();
  SimulatedStore& store = world_.store(third_);
  OwnershipMap map = store.map();
  const auto hear = [&](MemberId primary, const Owners& whole) {
    map.epoch.value += 100;
    map.partitions = map.partitions.with({{0, {map.epoch, primary, {primary_}, whole, {}}}});
    store.hear(map);
    world_.pass(10ms);
  };
  hear({}, {});
  EXPECT_TRUE(store.has("key", {}, 1));
  hear(primary_, {primary_});
  EXPECT_FALSE(store.has("key", {}, 1));
}

TEST_F(StoreFailureStory, TheLastWholeOwnerIsWaitedFor) {
  for (const MemberId member : {replica_, third_, primary_}) {
    world_.store(member).die();
    world_.pass(4s);
  }
  EXPECT_TRUE(isWhole(primary_));
  EXPECT_EQ(world_.state().health.status, HealthStatus::Critical);
  world_.store(replica_).start();
  world_.stopLog(replica_, false);
  world_.pass(5s);
  write(world_.store(replica_), 1s);
  EXPECT_EQ(reason_, "partition-0 waits for the store of node-" + std::to_string(primary_.value));
}

}  // namespace
}  // namespace clusterkit
