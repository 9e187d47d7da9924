// Snapshots on their way to a follower that is too far behind: scenarios 59, 64, 67 and 68, in clusters
// whose stores refuse what is not whole, as the store's contract says.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "support/leader_of_three.hpp"
#include "support/left_behind.hpp"

namespace clusterkit::raft::test {
namespace {

TEST(SnapshotTransfer, S059_KeyThatTheSnapshotDoesNotHaveIsGoneAfterTheInstall) {
  SimCluster cluster(59, {A, B, C}, smallSnapshots());
  const MemberId leader = cluster.awaitLeader();
  cluster.await(cluster.propose(leader, "set x 1"));
  cluster.expectConverged();
  const MemberId behind = cluster.followers().front();
  ASSERT_EQ(cluster.node(behind).values().at("x"), "1");
  cluster.isolate(behind);
  cluster.await(cluster.propose(leader, "delete x"));
  cluster.await(cluster.propose(leader, "set y 2"));
  for (int i = 0; i < 20; ++i) ASSERT_TRUE(cluster.commitSomething());
  cluster.heal();
  cluster.expectConverged();
  EXPECT_GE(cluster.node(behind).restores(), 1) << "it came back by the log, not by a snapshot";
  EXPECT_EQ(cluster.node(behind).values(), (std::map<std::string, std::string>{{"y", "2"}}));
}

TEST(SnapshotTransfer, ASilentMemberIsSentOnlyMessagesThatExpire) {
  for (const bool needsSnapshotFirst : {true, false}) {
    SimCluster cluster(60, {A, B, C}, smallSnapshots());
    ASSERT_TRUE(commitMore(cluster));
    const MemberId silent = needsSnapshotFirst ? leaveBehind(cluster) : cluster.followers().front();
    cluster.heal();
    int lasting = 0;
    bool responds = needsSnapshotFirst;
    cluster.network().filter = [&](const Message& m) {
      if (m.to != silent) return true;
      lasting += laneOf(m) == Lane::Control ? 0 : 1;
      responds = responds && laneOf(m) != Lane::Bulk;
      return responds;
    };
    cluster.runFor(20 * timeout);
    for (int i = 0; i < 100; ++i) ASSERT_TRUE(cluster.commitSomething());
    cluster.runFor(timeout);
    lasting = 0;
    cluster.runFor(70 * timeout);
    EXPECT_EQ(lasting, 0);
    cluster.network().filter = {};
    cluster.expectConverged();
    EXPECT_GE(cluster.node(silent).restores(), 1);
  }
}

bool isOfTransfer(const Message& m) {
  return std::holds_alternative<SnapshotChunk>(m.body) || std::holds_alternative<SnapshotReply>(m.body);
}

// A store that was given something else than the whole snapshot has refused it.
TEST(SnapshotTransfer, S064_LossOfAnyChunkOrAnswerOnlyCostsTime) {
  int lost = 0;
  for (bool wasLost = true; wasLost; ++lost) {
    wasLost = false;
    SimCluster cluster(64, {A, B, C}, smallSnapshots());
    ASSERT_TRUE(commitMore(cluster));
    const MemberId behind = leaveBehind(cluster);
    int seen = 0, failed = 0;
    cluster.network().filter = [&](const Message& m) {
      failed += saysThatItFailed(m) ? 1 : 0;
      if (!isOfTransfer(m) || seen++ != lost) return true;
      wasLost = true;
      return false;
    };
    cluster.heal();
    cluster.expectConverged();
    EXPECT_EQ(cluster.node(behind).restores(), 1);
    EXPECT_EQ(failed, 0) << "a snapshot with a gap came to the store";
    if (HasFailure()) FAIL() << "message " << lost << " lost";
  }
  EXPECT_GT(lost, 10) << "each of many chunks, and each of their answers";
}

TEST(SnapshotTransfer, S064_CutReorderedAndDoubledChunksNeverMakeAPartialSnapshot) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    SimCluster cluster(seed, {A, B, C}, smallSnapshots());
    ASSERT_TRUE(commitMore(cluster));
    const MemberId behind = leaveBehind(cluster);
    int sent = 0, failed = 0, lost = 0;
    cluster.network().seen = [&](const Message& m) {
      sent += isOfTransfer(m) ? 1 : 0;
      failed += saysThatItFailed(m) ? 1 : 0;
    };
    cluster.network().duplication = 0.5;
    cluster.network().maxDelay = 60ms;
    cluster.heal();
    for (int cut = 0; cut < 5; ++cut) {
      cluster.runFor(1ms * cluster.prng().below(200));
      const int before = sent;
      lost += cluster.runUntil([&] { return sent > before; }, timeout) ? 1 : 0;  // and is now under way
      cluster.isolate(behind);
      ASSERT_TRUE(cluster.commitSomething());
      cluster.heal();
    }
    cluster.expectConverged();
    EXPECT_GE(lost, 1) << "no cut has met the transfer";
    EXPECT_EQ(failed, 0) << "a snapshot with a gap came to the store";
    EXPECT_GE(cluster.node(behind).restores(), 1) << "it came back by the log, not by a snapshot";
    if (HasFailure()) FAIL() << "seed " << seed << ", " << lost << " cuts";
  }
}

TEST(SnapshotTransfer, S064_ChunksOfAnOlderSnapshotDoNotDisturbTheNewerOne) {
  SimCluster cluster(65, {A, B, C}, smallSnapshots());
  const MemberId behind = leaveBehind(cluster);
  std::vector<Message> old;
  cluster.network().filter = [&](const Message& m) {
    const bool chunk = std::holds_alternative<SnapshotChunk>(m.body);
    if (chunk) old.push_back(m);
    return !chunk;
  };
  cluster.heal();
  cluster.runFor(1s);
  ASSERT_FALSE(old.empty());
  const LogIndex oldIndex = std::get<SnapshotChunk>(old.front().body).meta.index;
  for (int i = 0; i < 30; ++i) ASSERT_TRUE(cluster.commitSomething());
  cluster.network().filter = [&](const Message& m) {
    const auto* chunk = std::get_if<SnapshotChunk>(&m.body);
    if (chunk != nullptr && chunk->meta.index > oldIndex)
      cluster.network().inject(cluster.now(), old.front());
    return true;
  };
  cluster.expectConverged();
  EXPECT_GT(cluster.node(behind).status().snapshotIndex, oldIndex);
  EXPECT_EQ(cluster.node(behind).restores(), 1);
}

TEST(SnapshotTransfer, S067_CorruptedByteIsFoundAndTheSnapshotSentAgain) {
  SimCluster cluster(67, {A, B, C}, smallSnapshots());
  const MemberId behind = leaveBehind(cluster);
  int corrupted = 0, failed = 0;
  cluster.network().filter = [&](const Message& m) {
    if (const auto* reply = std::get_if<SnapshotReply>(&m.body)) {
      failed += reply->progress == SnapshotProgress::Failed ? 1 : 0;
    }
    const auto* chunk = std::get_if<SnapshotChunk>(&m.body);
    if (chunk == nullptr || chunk->offset == 0 || corrupted > 0) return true;
    ++corrupted;
    std::string text(chunk->bytes.view());
    text[0] = static_cast<char>(text[0] ^ 1);
    Message bad = m;
    std::get<SnapshotChunk>(bad.body).bytes = bytes(std::move(text));
    cluster.network().inject(cluster.now() + 2ms, bad);
    return false;
  };
  cluster.heal();
  cluster.expectConverged();
  EXPECT_EQ(corrupted, 1);
  EXPECT_EQ(failed, 1) << "found when the snapshot is whole, before it replaces anything";
  EXPECT_EQ(cluster.node(behind).restores(), 1);
}

// A bit that flips in the leader's file: every sending of this snapshot is refused.
LogIndex damageSnapshotOf(SimCluster& cluster, MemberId leader) {
  const LogIndex damaged = cluster.node(leader).status().snapshotIndex;
  cluster.network().filter = [&cluster, damaged](const Message& m) {
    const auto* chunk = std::get_if<SnapshotChunk>(&m.body);
    if (chunk == nullptr || chunk->meta.index != damaged || chunk->bytes.size() == 0) return true;
    Message bad = m;
    std::string text(chunk->bytes.view());
    text[0] = static_cast<char>(text[0] ^ 1);
    std::get<SnapshotChunk>(bad.body).bytes = bytes(std::move(text));
    cluster.network().inject(cluster.now() + 2ms, bad);
    return false;
  };
  return damaged;
}

// Found by the simulation (seed 2589): the leader's disk had been full shortly before, and nobody wrote any
// more, so the newer snapshot was never asked for.
TEST(SnapshotTransfer, S067_TheNewerOneIsWrittenOnceTheDiskTakesItAlsoWhereNobodyWrites) {
  SimCluster cluster(67, {A, B, C}, smallSnapshots());
  const MemberId behind = leaveBehind(cluster);
  const MemberId leader = cluster.leader();
  const LogIndex damaged = damageSnapshotOf(cluster, leader);
  cluster.step(leader, SnapshotNotWritten{});
  cluster.heal();
  cluster.expectConverged();
  EXPECT_GT(cluster.node(behind).status().snapshotIndex, damaged);
}

TEST(SnapshotTransfer, S067_SnapshotThatIsDamagedAtTheLeaderIsReplacedByANewerOne) {
  SimCluster cluster(67, {A, B, C}, smallSnapshots());
  const MemberId behind = leaveBehind(cluster);
  const MemberId leader = cluster.leader();
  const LogIndex damaged = damageSnapshotOf(cluster, leader);
  cluster.heal();
  cluster.expectConverged();
  EXPECT_EQ(cluster.node(behind).restores(), 1);
  EXPECT_GT(cluster.node(behind).status().snapshotIndex, damaged);
  ASSERT_FALSE(cluster.node(leader).alarms().empty());
  EXPECT_EQ(cluster.node(leader).alarms().back(), Alarm::SnapshotRefused);
}

TEST(SnapshotTransfer, S067_SnapshotThatTheLeaderCannotReadIsReplacedByANewerOneAlsoWhereNobodyWrites) {
  SimCluster cluster(67, {A, B, C}, smallSnapshots());
  const MemberId behind = leaveBehind(cluster);
  const MemberId leader = cluster.leader();
  const LogIndex rotten = cluster.node(leader).status().snapshotIndex;
  cluster.node(leader).rottenSnapshot = rotten;
  cluster.heal();
  cluster.expectConverged();
  EXPECT_EQ(cluster.node(behind).restores(), 1);
  EXPECT_GT(cluster.node(behind).status().snapshotIndex, rotten);
  EXPECT_THAT(cluster.node(leader).alarms(), testing::ElementsAre(Alarm::SnapshotUnreadable));
}

TEST(SnapshotTransfer, S064_ReadsThatFailForAWhileAreRepeatedAndNeedNoNewerSnapshot) {
  SimCluster cluster(64, {A, B, C}, smallSnapshots());
  const MemberId behind = leaveBehind(cluster);
  const MemberId leader = cluster.leader();
  const LogIndex sent = cluster.node(leader).status().snapshotIndex;
  cluster.node(leader).snapshotReadsToFail = 4;
  cluster.heal();
  cluster.expectConverged();
  EXPECT_LT(cluster.node(leader).snapshotReadsToFail, 0);
  EXPECT_EQ(cluster.node(behind).status().snapshotIndex, sent);
  EXPECT_TRUE(cluster.node(leader).alarms().empty());
}

// The link is slow: the chunk is on its way, and each copy would stand in line behind it.
TEST(SnapshotTransfer, AChunkThatIsNotAnsweredIsRepeatedLaterEachTime) {
  SimCluster cluster(69, {A, B, C}, smallSnapshots());
  leaveBehind(cluster);
  int chunks = 0;
  cluster.network().filter = [&chunks](const Message& m) {
    const bool chunk = std::holds_alternative<SnapshotChunk>(m.body);
    chunks += chunk ? 1 : 0;
    return !chunk;
  };
  cluster.heal();
  cluster.runFor(30 * timeout);
  EXPECT_GE(chunks, 4);
  EXPECT_LE(chunks, 6);
  cluster.network().filter = nullptr;
  cluster.expectConverged();
}

// The wait between the tries has grown while nobody was there; it is no measure for who is back.
TEST(SnapshotTransfer, FollowerThatReturnsInTheMiddleIsServedAtOnce) {
  SimCluster cluster(70, {A, B, C}, smallSnapshots());
  const MemberId behind = leaveBehind(cluster);
  ASSERT_TRUE(commitMore(cluster));
  cluster.heal();
  const MemberId leader = cluster.leader();
  ASSERT_TRUE(cluster.runUntil([&] {
    const Progress* progress = cluster.node(leader).raft().progressOf(behind);
    return progress->snapshot && progress->snapshot->offset > 0;
  }));
  cluster.crash(behind);
  cluster.runFor(20s);
  cluster.restart(behind);
  cluster.step(leader, PeerDown{behind});
  cluster.step(leader, PeerUp{behind});
  EXPECT_TRUE(cluster.runUntil(
      [&] { return cluster.node(behind).status().commitIndex == cluster.node(leader).status().commitIndex; },
      1s))
      << cluster.describe();
}

TEST(SnapshotTransfer, S068_LeaderThatCompactsWhatItIsProbingWithSendsASnapshot) {
  SimCluster cluster(68, {A, B, C}, smallSnapshots());
  const MemberId leader = cluster.awaitLeader();
  cluster.expectConverged();
  const MemberId behind = cluster.followers().front();
  cluster.isolate(behind);
  cluster.step(leader, PeerDown{behind});
  ASSERT_EQ(cluster.node(leader).raft().progressOf(behind)->state, ProgressState::Probe);
  const LogIndex probing = cluster.node(leader).raft().progressOf(behind)->nextIndex;
  for (int i = 0; i < 10; ++i) cluster.propose(leader, "w" + std::to_string(i));
  ASSERT_TRUE(cluster.runUntil([&] { return cluster.node(leader).status().firstIndex > probing; }));
  cluster.heal();
  ASSERT_TRUE(cluster.runUntil(
      [&] { return cluster.node(leader).raft().progressOf(behind)->state == ProgressState::Snapshot; }));
  cluster.expectConverged();
  EXPECT_EQ(cluster.node(behind).restores(), 1);
  EXPECT_EQ(cluster.leader(), leader);
}

TEST(SnapshotTransfer, S032_AnswerThatIsBeyondTheLogIsIgnoredAndCounted) {
  Options options = testOptions();
  options.snapshotEntries = 10;
  LeaderOfThree node(options);
  for (std::uint64_t call = 1; call <= 12; ++call) node.step(Propose{{bytes("x")}, Handle{call}});
  node.receive(B, term(2), AppendAccepted{node.status().lastIndex});
  ASSERT_TRUE(node.snapshotAsked().has_value());
  node.step(SnapshotWritten{*node.snapshotAsked()});
  node.step(PeerDown{C});  // it is probed behind what it has acknowledged, which is cut
  node.step(PeerUp{C});
  ASSERT_TRUE(node.raft().progressOf(C)->snapshot.has_value());
  const SnapshotMeta meta = node.raft().progressOf(C)->snapshot->meta;
  const LogIndex before = node.raft().progressOf(C)->matchIndex;
  node.receive(C, term(2), SnapshotReply{meta.index, meta.term, SnapshotProgress::UpToDate, 0, at(1000)});
  EXPECT_EQ(node.raft().progressOf(C)->matchIndex, before);
  EXPECT_EQ(node.status().counters.impossible, 1u);
}

// Each would call for a chunk of its own, and the answers to those for more: over a network that doubles and delays
// messages they once multiplied without end.
TEST(SnapshotTransfer, LateCopiesOfAnAnswerCallForNothing) {
  Options options = testOptions();
  options.snapshotEntries = 10;
  LeaderOfThree node(options);
  for (std::uint64_t call = 1; call <= 12; ++call) node.step(Propose{{bytes("x")}, Handle{call}});
  node.receive(B, term(2), AppendAccepted{node.status().lastIndex});
  SnapshotMeta meta = node.snapshotAsked().value();
  meta.totalSize = 1000;
  node.step(SnapshotWritten{meta});
  node.step(PeerDown{C});
  node.step(PeerUp{C});
  const auto offset = [&] { return node.raft().progressOf(C)->snapshot.value().offset; };
  const auto sendPiece = [&] {
    node.step(SnapshotBytesRead{C, meta, offset(), bytes(std::string(100, 'x'))});
  };
  const auto answer = [&](std::uint64_t next) {
    node.receive(C, term(2), SnapshotReply{meta.index, meta.term, SnapshotProgress::Partial, next, {}});
  };
  for (const std::uint64_t next : {100u, 200u, 300u}) {
    sendPiece();
    answer(next);
  }
  sendPiece();
  answer(100);
  EXPECT_EQ(offset(), 300u);
  // A follower that has begun anew answers the piece that is sent again.
  for (int i = 0; i < 2; ++i) {
    node.wait(options.electionTimeout * 3 / 5);
    node.receive(B, term(2), AppendAccepted{node.status().lastIndex});
  }
  sendPiece();
  answer(0);
  EXPECT_EQ(offset(), 0u);
}

}  // namespace
}  // namespace clusterkit::raft::test
