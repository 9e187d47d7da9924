#include "log/wire/codec.hpp"
#include "plugins/consensus-etcd-log/story.hpp"

namespace clusterkit::sim {
namespace {

TEST_F(EtcdLog, NeverBootstrapsAgainWhenItsKeysAreDeletedAndResumesAfterARecovery) {
  found(2);
  ASSERT_EQ(write(1, "kept"), Status::Ok);
  server.write({{}, {}, {{"/", "0"}}});
  ASSERT_TRUE(shows(1, EngineProblem::Deleted) && shows(2, EngineProblem::Deleted));
  EXPECT_THAT(node(1).problemText(), HasSubstr("clusterkit recover"));
  EXPECT_EQ(read(2), Status::Unavailable);
  kill(1);
  start(1);
  EXPECT_FALSE(eventually([&] { return leader() != 0 || !server.data().keys.empty(); }));

  const std::vector<std::string> state = node(1).commands;
  kill(1);
  recover(1, state, kSecondLife);
  start(1);
  ASSERT_EQ(write(awaitLeader(), "afterwards"), Status::Ok);
  directory(3).cluster = kSecondLife;
  add(3);
  ASSERT_EQ(read(3), Status::Ok);
  EXPECT_THAT(node(3).commands, ElementsAre("kept", "afterwards"));
}

TEST_F(EtcdLog, AnOldNodeTakesNoPartAfterARecovery) {
  found(2);
  kill(1);
  recover(1, {}, kSecondLife);
  start(1);
  ASSERT_TRUE(shows(2, EngineProblem::Superseded));
  EXPECT_EQ(countRecords(keys().all()), 0u) << "the old generation's keys are deleted";
  stop(1);
  kill(2);
  start(2);
  EXPECT_FALSE(eventually([&] { return leader() != 0; }));
  EXPECT_EQ(node(2).problem(), EngineProblem::Superseded);
  EXPECT_EQ(read(2), Status::Unavailable);
}

TEST_F(EtcdLog, ASecondRestoredDirectoryDoesNotWipeTheClusterThatWentOn) {
  recover(1, {"first"}, kSecondLife);
  recover(2, {"second"}, ClusterId(kSecondLife.value + 1));
  start(1);
  awaitLeader();
  start(2);
  ASSERT_TRUE(shows(2, EngineProblem::Superseded));
  EXPECT_FALSE(eventually([&] { return node(2).leads() || !node(1).leads(); }));
  stop(1);
  EXPECT_FALSE(eventually([&] { return node(2).leads(); })) << "nor while that is stopped";
  EXPECT_THAT(node(2).problemText(), HasSubstr("etcdctl del --prefix /clusterkit/"));
  start(1);
  EXPECT_EQ(awaitLeader(), 1);
}

TEST_F(EtcdLog, LeavesThePrefixOfAnotherClusterAlone) {
  found(1);
  directory(2).empty = BootKind::New;
  directory(2).cluster = ClusterId(0xbeef'0001'0001);
  recover(3, {}, ClusterId(0xbeef'0002'0001));
  for (const int number : {2, 3}) {
    start(number, &elsewhere);
    ASSERT_TRUE(shows(number, EngineProblem::Foreign));
    EXPECT_THAT(node(number).problemText(), HasSubstr("[consensus] prefix"));
  }
  runFor(10s);
  EXPECT_EQ(write(1, "undisturbed"), Status::Ok);
}

TEST_F(EtcdLog, AFounderThatLosesPowerAtAnyMomentFoundsOneCluster) {
  for (int number = 1; number <= 40; ++number) {
    settings.prefix = "/attempt-" + std::to_string(number);
    directory(number).empty = BootKind::New;
    start(number);
    runFor(number * 300us);
    nodes.erase(number);
    Directory& crashed = directory(number);
    crashed.disk.unsynced.clear();
    if (crashed.disk.durable.shape.empty())
      crashed.cluster = ClusterId(0xbeef'0001'0001);  // as the host does
    start(number);
    ASSERT_EQ(write(awaitLeader(), "first"), Status::Ok) << number;
    stop(number);
  }
}

class EtcdLogAfterABackup : public EtcdLog {
 protected:
  // Node 1 knows the write "lost", and node 2, which is stopped, does not.
  void SetUp() override {
    settings.snapshotEntries = 20;
    found(2);
    stop(2);
    backup = server.data();
    ASSERT_EQ(write(1, "lost"), Status::Ok);
  }
  FakeEtcd::Data backup;
};

TEST_F(EtcdLogAfterABackup, ANodeThatKnowsMoreStops) {
  server.putBack(backup);
  EXPECT_EQ(read(1), Status::Unavailable);
  EXPECT_FALSE(node(1).leads());
  ASSERT_TRUE(shows(1, EngineProblem::Rewound));
  EXPECT_THAT(node(1).problemText(), HasSubstr("backup"));
}

TEST_F(EtcdLogAfterABackup, ANodeThatKnowsMoreStopsAlsoWhenOthersHaveWrittenPastIt) {
  kill(1);
  server.putBack(backup);
  start(2);
  writeMany(5);
  start(1);
  EXPECT_TRUE(shows(1, EngineProblem::Rewound));
  EXPECT_EQ(read(1), Status::Unavailable);
  EXPECT_THAT(node(1).commands, ElementsAre("lost"));
}

TEST_F(EtcdLogAfterABackup, ANodeThatHasStoppedTakesNoSnapshotOfTheOtherHistoryAfterARestart) {
  server.putBack(backup);
  ASSERT_TRUE(shows(1, EngineProblem::Rewound));
  kill(1);
  start(2);
  writeMany(100);
  ASSERT_EQ(countRecords(keys().batchesUpTo(10)), 0u);
  start(1);
  EXPECT_TRUE(shows(1, EngineProblem::Rewound));
  EXPECT_THAT(node(1).commands, ElementsAre("lost"));
}

TEST_F(EtcdLogAfterABackup, ALeaderPublishesNoSnapshotOfTheLostWrites) {
  server.onWritten = [this](const etcd::Transaction& transaction) {
    if (server.life() == 0 && countRecords(keys().chunksUpTo(100)) != 0 && !transaction.puts.empty())
      server.putBack(backup);
  };
  writeMany(16);
  ASSERT_TRUE(shows(1, EngineProblem::Rewound));
  runFor(1s);
  EXPECT_FALSE(server.data().keys.contains(keys().manifest()));
}

TEST_F(EtcdLogAfterABackup, ANodeGoesOnAfterARestartWhenANewerBackupContinuesItsLog) {
  const FakeEtcd::Data newer = server.data();
  server.putBack(backup);
  ASSERT_TRUE(shows(1, EngineProblem::Rewound));
  kill(1);
  server.putBack(newer);
  start(1);
  EXPECT_EQ(write(awaitLeader(), "found again"), Status::Ok);
}

// The backup lacks only one piece of a value that takes several transactions, so no node knows a lost write.
class EtcdLogAfterALostPiece : public EtcdLog, public testing::WithParamInterface<std::size_t> {
 protected:
  void restoreWithoutPieceIn(const etcd::KeyRange& range) {
    server.onWritten = [this, range](const etcd::Transaction&) {
      if (server.life() != 0 || countRecords(range) != GetParam()) return;
      FakeEtcd::Data backup = server.data();
      backup.keys.erase(server.recordsIn(range).back().key);
      server.putBack(std::move(backup));
    };
  }
};

TEST_P(EtcdLogAfterALostPiece, TheLeaderWritesAllPartsOfACommandAgain) {
  found(2);
  restoreWithoutPieceIn(keys().partsUpTo(100));
  const std::string largest(settings.maxEntry, 'x');
  ASSERT_EQ(write(1, largest), Status::Ok);
  ASSERT_EQ(server.life(), 1u);
  EXPECT_EQ(countRecords(keys().partsUpTo(100)), 5u);
  ASSERT_EQ(read(2), Status::Ok);
  EXPECT_TRUE(node(2).commands == std::vector{largest});
}

TEST_P(EtcdLogAfterALostPiece, TheLeaderPublishesOnlyAWholeSnapshot) {
  settings.snapshotEntries = 20;
  found(1);
  restoreWithoutPieceIn(keys().chunksUpTo(100));
  writeMany(22, 200'000);
  ASSERT_TRUE(eventually([&] { return server.data().keys.contains(keys().manifest()); }));
  ASSERT_EQ(server.life(), 1u);
  const auto manifest = etcd::decode<etcd::Manifest>(server.data().keys.at(keys().manifest()).bytes);
  ASSERT_TRUE(manifest);
  std::uint64_t size = 0;
  for (const etcd::Record& chunk : server.recordsIn(keys().chunks(*manifest))) size += chunk.value.size();
  EXPECT_EQ(size, manifest->size);
}

INSTANTIATE_TEST_SUITE_P(Piece, EtcdLogAfterALostPiece, testing::Values(1, 2, 5));

}  // namespace
}  // namespace clusterkit::sim
