#include "base/cluster_generation.hpp"
#include "host/ports/consensus_plugin.hpp"
#include "log/wire/codec.hpp"
#include "plugins/consensus-etcd-log/story.hpp"
#include "swap/log_record.hpp"

namespace clusterkit::sim {
namespace {

class EtcdTakeover : public EtcdLog {
 protected:
  void SetUp() override {
    directory(1).standby = true;
    start(1);
  }

  CallOutcome probe(ClusterId log) {
    const auto pending = std::make_shared<std::optional<CallOutcome>>();
    node(1).consensus().standby()->probe(log, 0, 0,
                                         [pending](CallOutcome outcome) { *pending = std::move(outcome); });
    return await(pending);
  }

  std::string reservation() const { return server.recordsIn({keys().ticket(), {}}).at(0).value; }

  void expectReserves(ClusterId log) {
    const CallOutcome outcome = probe(log);
    ASSERT_EQ(outcome.status, Status::Ok) << outcome.text;
    EXPECT_EQ(reservation(), etcd::encodeTicket(log.value, outcome.value0));
  }

  void expectRefused(ClusterId log) {
    const std::string before = reservation();
    const CallOutcome outcome = probe(log);
    EXPECT_EQ(outcome.status, Status::Conflict);
    EXPECT_THAT(outcome.text, HasSubstr("etcdctl del " + keys().ticket()));
    EXPECT_EQ(reservation(), before);
  }
};

TEST_F(EtcdTakeover, GivesEveryProbeOfOneLogTheSameTicket) {
  expectReserves(kFirstLife);
  const std::string first = reservation();
  expectReserves(kFirstLife);
  EXPECT_EQ(reservation(), first);
}

TEST_F(EtcdTakeover, KeepsTheReservationFromANodeThatHasMissedAChange) {
  expectReserves(logIdOf(kFirstLife, 1));
  expectReserves(logIdOf(kFirstLife, 3));
  expectRefused(logIdOf(kFirstLife, 1));
}

TEST_F(EtcdTakeover, OrdersLogsWhoseIdsWrapAround) {
  constexpr ClusterId cluster = foundingId(0xc0ffee'0000'fffe);
  expectReserves(logIdOf(cluster, 1));
  expectReserves(logIdOf(cluster, 3));
  expectRefused(logIdOf(cluster, 1));
}

TEST_F(EtcdTakeover, KeepsTheReservationFromANodeThatHasMissedARecovery) {
  expectReserves(logIdOf(kFirstLife, 3));
  expectReserves(logIdOf(kSecondLife, 1));
  expectRefused(logIdOf(kFirstLife, 3));
  expectRefused(logIdOf(kFirstLife, 0));
}

TEST_F(EtcdTakeover, KeepsTheReservationFromAnotherRecoveryOfTheSameGeneration) {
  expectReserves(nextGeneration(kFirstLife, 0x5000).value());
  expectRefused(nextGeneration(kFirstLife, 0x1000).value());
  expectRefused(nextGeneration(kFirstLife, 0x9000).value());
}

TEST_F(EtcdTakeover, KeepsTheReservationFromAnotherCluster) {
  expectReserves(kFirstLife);
  expectRefused(ClusterId(0xbeef'0002'0001));
}

TEST_F(EtcdTakeover, ASealedNodeReplacesAnEarlierLog) {
  recover(2, {}, kSecondLife);
  start(2);
  awaitLeader();
  stop(2);
  const ClusterId log = logIdOf(kSecondLife, 2);
  seal(3, log, probe(log).value0);
  start(3);
  EXPECT_EQ(awaitLeader(), 3);
  EXPECT_EQ(countRecords(keys(kSecondLife).all()), 0u);
}

TEST_F(EtcdTakeover, ASealedNodeDoesNotWipeTheClusterThatWasRecoveredWithoutIt) {
  seal(2, kFirstLife, probe(kFirstLife).value0);
  recover(3, {}, kSecondLife);
  start(3);
  ASSERT_EQ(write(awaitLeader(), "kept"), Status::Ok);
  EXPECT_EQ(countRecords({keys().ticket(), {}}), 0u);
  start(2, &elsewhere);
  EXPECT_FALSE(eventually([&] { return node(2).leads() || !node(3).leads(); }));
  EXPECT_EQ(node(2).problem(), EngineProblem::Superseded);
  EXPECT_EQ(write(3, "undisturbed"), Status::Ok);
}

TEST_F(EtcdTakeover, ReservesNoPrefixWhoseStoppedLogIsNotEarlier) {
  const ClusterId log = logIdOf(nextGeneration(kFirstLife, 0x5000).value(), 3);
  seal(2, log, probe(log).value0);
  start(2);
  awaitLeader();
  stop(2);
  for (const ClusterId stale : {log, ClusterId(log.value - 2), logIdOf(log, 0x4000), kFirstLife})
    EXPECT_THAT(probe(stale).text, HasSubstr("not older")) << stale.value;
  EXPECT_EQ(countRecords({keys().ticket(), {}}), 0u);
}

TEST_F(EtcdTakeover, ASealedNodeThatHasMissedLaterChangesIsSuperseded) {
  const ClusterId first = logIdOf(kFirstLife, 1), third = logIdOf(kFirstLife, 3);
  seal(2, first, probe(first).value0);
  seal(3, third, probe(third).value0);
  start(3);
  awaitLeader();
  start(2, &elsewhere);
  EXPECT_FALSE(eventually([&] { return node(2).leads() || !node(3).leads(); }));
  EXPECT_EQ(node(2).problem(), EngineProblem::Superseded);
}

TEST_F(EtcdTakeover, ANewOrRestoredClusterLeavesAReservedPrefixAlone) {
  seal(2, kSecondLife, probe(kSecondLife).value0);
  directory(3).empty = BootKind::New;
  directory(3).cluster = ClusterId(0xbeef'0001'0001);
  recover(4, {}, nextGeneration(kFirstLife, 0x5000).value());
  for (const int number : {3, 4}) {
    start(number, &elsewhere);
    ASSERT_TRUE(shows(number, EngineProblem::Foreign));
    EXPECT_THAT(node(number).problemText(), HasSubstr("etcdctl del " + keys().ticket()));
  }
  start(2);
  EXPECT_EQ(awaitLeader(), 2);
}

TEST_F(EtcdTakeover, ANewClusterBeginsWhenTheReservationIsDeleted) {
  expectReserves(kFirstLife);
  directory(2).empty = BootKind::New;
  directory(2).cluster = ClusterId(0xbeef'0001'0001);
  start(2);
  ASSERT_TRUE(shows(2, EngineProblem::Foreign));
  server.write({{}, {}, {{keys().ticket(), {}}}});
  EXPECT_EQ(awaitLeader(), 2);
}

}  // namespace
}  // namespace clusterkit::sim
