#include "log/wire/codec.hpp"
#include "plugins/consensus-etcd-log/story.hpp"

namespace clusterkit::sim {
namespace {

etcd::Manifest manifestIn(EtcdLog& story) {
  return etcd::decode<etcd::Manifest>(story.server.data().keys.at(story.keys().manifest()).bytes).value();
}

TEST_F(EtcdLog, TrimsTheLogAndBringsNewAndReturningNodesUpByASnapshot) {
  settings.snapshotEntries = 20;
  server.limits.transactionBytes = 4096 + 300;
  found(2);
  kill(2);
  writeMany(100);
  runFor(1s);
  EXPECT_LE(countRecords(keys().batchesAfter(0)), 41u);
  EXPECT_GT(countRecords(keys().chunks(manifestIn(*this))), 2u);
  start(2);
  add(3);
  for (const int number : {2, 3}) {
    ASSERT_EQ(read(number), Status::Ok);
    EXPECT_EQ(node(number).commands, node(1).commands);
    EXPECT_EQ(node(number).restores, 1);
  }
}

TEST_F(EtcdLog, UploadsASnapshotOnlyWhenTheLogHasGrownByTheSizeOfTheLastOne) {
  settings.snapshotEntries = 10;
  found(1);
  writeMany(8, 10'000);
  runFor(1s);
  const etcd::Manifest large = manifestIn(*this);
  writeMany(100, 10);
  runFor(1s);
  EXPECT_EQ(manifestIn(*this).checkpoint.at, large.checkpoint.at);
  writeMany(20, 10'000);
  runFor(1s);
  EXPECT_GT(manifestIn(*this).checkpoint.at.index, large.checkpoint.at.index);
}

TEST_F(EtcdLog, DeletesWhatItCanDoWithoutWhenEtcdIsFull) {
  settings.snapshotEntries = 20;
  found(1);
  writeMany(50);
  runFor(1s);
  const etcd::Manifest manifest = manifestIn(*this);
  ASSERT_GT(countRecords(keys().batchesUpTo(manifest.checkpoint.at.index)), 0u);
  server.fill(false);
  runFor(2s);
  EXPECT_EQ(countRecords(keys().batchesUpTo(manifest.checkpoint.at.index)), 0u);
  EXPECT_EQ(countRecords(keys().chunksUpTo(1000)), countRecords(keys().chunks(manifest)));
  server.makeRoom();
  runFor(1s);
  add(2);
  ASSERT_EQ(read(2), Status::Ok);
  EXPECT_EQ(node(2).commands, node(1).commands);
}

void damage(EtcdLog& story, const etcd::KeyRange& range) {
  etcd::Record record = story.server.recordsIn(range).back();
  record.value.back() ^= 1;
  story.server.write({{}, {{record.key, record.value}}, {}});
}

TEST_F(EtcdLog, AppliesNoDamagedBatchAndGetsASnapshotFromItsLeaderInstead) {
  found(2);
  stop(2);
  writeMany(3);
  damage(*this, keys().batchesAfter(0));
  start(2);
  ASSERT_EQ(read(2), Status::Ok);
  EXPECT_EQ(node(2).commands, node(1).commands);
  EXPECT_EQ(node(2).restores, 1);
}

TEST_F(EtcdLog, SaysWhereTheLogIsDamagedWhenNoNodeCanHelp) {
  found(2);
  stop(2);
  writeMany(3);
  stop(1);
  damage(*this, keys().batchesAfter(0));
  start(2);
  ASSERT_TRUE(shows(2, EngineProblem::Other));
  EXPECT_THAT(node(2).problemText(), HasSubstr("cannot be read after index 5"));
  EXPECT_EQ(leader(), 0);
  start(1);
  EXPECT_TRUE(eventually([&] { return node(2).commands.size() == 3; }));
}

TEST_F(EtcdLog, ReplacesADamagedSnapshotWhenANodeNeedsIt) {
  settings.snapshotEntries = 20;
  found(1);
  writeMany(50);
  runFor(1s);
  damage(*this, keys().chunks(manifestIn(*this)));
  start(2).stack->transport().listenTo({{MemberId(1), "member-1", ""}});
  node(1).consensus().changeMembers({ChangeKind::AddLearner, {MemberId(2), "member-2", ""}},
                                    [](const CallOutcome&) {});
  EXPECT_TRUE(eventually([&] { return node(2).commands == node(1).commands; }));
}

TEST_F(EtcdLog, StopsAtAHeadOfANewerVersion) {
  found(1);
  server.write({{}, {{keys().head(), "\x02 of a later day"}}, {}});
  ASSERT_TRUE(shows(1, EngineProblem::Other));
  EXPECT_THAT(node(1).problemText(), HasSubstr(keys().head()));
  EXPECT_FALSE(node(1).leads());
}

}  // namespace
}  // namespace clusterkit::sim
