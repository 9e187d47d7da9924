// Values with a ttl: what the state keeps, and when a node takes them for due.
#include <gmock/gmock.h>

#include "base/cluster_generation.hpp"
#include "cluster/apply/restored_state.hpp"
#include "cluster/apply/values/values_fixture.hpp"
#include "cluster/codec/command_codec.hpp"
#include "controller/leases/value_deadlines.hpp"

namespace clusterkit {
namespace {

class Ttls : public ValuesFixture {
 protected:
  // As a node does.
  Outcome commit(CommandBody body) {
    const Outcome outcome = run(std::move(body));
    deadlines_.onState(state(), events_, clock_);
    return outcome;
  }
  Outcome set(const std::string& key, Duration ttl) { return commit(SetValue{key, "v", {}, {}, ttl}); }
  ExpireValues dueAfter(Duration time) { return deadlines_.takeDue(state(), clock_ += time); }

  ValueDeadlines deadlines_;
  MonotonicTime clock_{1h};
};

TEST_F(Ttls, EndAValueAndItsLockWhenTheTimeIsOverAndNotBefore) {
  acquire("a");
  set("a", 30s);
  now_ += 1000h;  // the wall clock has no say
  commit(SetValue{"other", "", {}});
  EXPECT_TRUE(dueAfter(30s - 1ns).values.empty());
  commit(dueAfter(1ns));
  EXPECT_THAT(changes(), testing::ElementsAre("expired a"));
  EXPECT_THAT(eventJson(*events_.front()), testing::HasSubstr(R"("change":"deleted")"));
  EXPECT_THAT(eventJson(*events_.front()), testing::HasSubstr(R"("expired":true)"));
  EXPECT_TRUE(state().locks.empty());
  EXPECT_TRUE(state().valueTtls.empty());
}

TEST_F(Ttls, BeginAnewWithEachWriteAndEndWithOneThatHasNone) {
  for (const char* key : {"again", "plain", "locked", "deleted", "conflict"}) set(key, 10s);
  clock_ += 9s;
  commit(ChangeValues{{}, {toPut("again", "v", 10s), toDelete("deleted")}});
  set("plain", {});
  commit(SetValue{"conflict", "v", 0});
  const std::string session = sessionId(state().facts->seed, commit(CreateSession{}).index);
  commit(AcquireLock{"locked", "", session});
  commit(dueAfter(1s));
  EXPECT_THAT(changes(), testing::ElementsAre("expired conflict"));
  commit(dueAfter(9s));
  EXPECT_THAT(changes(), testing::ElementsAre("expired again"));
  EXPECT_EQ(deadlines_.next(), MonotonicTime::max());
  EXPECT_EQ(state().values.size(), 2U);
}

TEST_F(Ttls, SpareAValueThatWasWrittenWhileItsEndWasOnItsWay) {
  set("a", 1s);
  set("b", 1s);
  const ExpireValues due = dueAfter(1s);
  set("a", 5s);
  deadlines_.putBack(state(), due, clock_);  // nobody knows what became of the command
  EXPECT_EQ(dueAfter(1s).values.size(), 1U);
  commit(due);
  EXPECT_THAT(changes(), testing::ElementsAre("expired b"));
  EXPECT_EQ(deadlines_.next(), clock_ + 4s);
}

TEST_F(Ttls, HaveTheirWholeTimeAgainAfterARestore) {
  set("a", 10s);
  clock_ += 9s;
  reload();
  NewLife life;
  life.cluster = ClusterId(0xc0ffee'0002'0000);
  life.survivor = MemberId(1);
  life.now = now_ + 24h;
  ClusterState saved = state();
  ClusterFacts facts = *saved.facts;
  facts.id = ClusterId(0xc0ffee'0001'0000);
  saved.facts = std::make_shared<const ClusterFacts>(facts);
  const ClusterState restored = restoredState(saved, life);
  deadlines_.onState(restored, {}, clock_);
  EXPECT_EQ(deadlines_.next(), clock_ + 10s);
}

TEST_F(Ttls, GetTheirDeadlinesInSlicesAfterASnapshotAndKeepThoseOfLaterWrites) {
  for (int i = 10'000; i < 15'000; ++i) run(SetValue{std::to_string(i), "v", {}, {}, 10s});
  deadlines_.onState(state(), {}, clock_);
  ASSERT_TRUE(deadlines_.isScanning());
  clock_ += 5s;
  set("14999", 10s);
  while (deadlines_.isScanning()) deadlines_.scanMore(state());
  for (ExpireValues due = dueAfter(5s); !due.values.empty(); due = dueAfter({})) commit(due);
  EXPECT_EQ(state().values.size(), 1U);
  EXPECT_EQ(deadlines_.next(), clock_ + 5s);
}

TEST_F(Ttls, ThatEndTogetherAreTakenInCommandsThatFitTheSmallestEntry) {
  for (int i = 0; i < 2500; ++i) set(std::to_string(i) + std::string(i < 300 ? 500 : 0, 'k'), 1s);
  for (ExpireValues due = dueAfter(1s); !due.values.empty(); due = dueAfter({})) {
    EXPECT_LE(due.values.size(), 1000U);
    EXPECT_LT(encodeCommand({{}, {}, {}, due}).size(), 64U * 1024);
    commit(due);
  }
  EXPECT_TRUE(state().values.empty());
}

TEST_F(Ttls, HaveARangeAndCountAgainstTheQuota) {
  for (const Duration wrong : {Duration(-1s), kMinValueTtl - 1ns, kMaxValueTtl + 1ns})
    EXPECT_EQ(set("a", wrong).code, OutcomeCode::InvalidArgument);
  for (const char* key : {"1", "2", "3", "4", "5", "6", "7", "8"})
    ASSERT_TRUE(run(SetValue{key, std::string(kMaxValueBytes - 129, 'v'), {}}).applied());
  EXPECT_EQ(run(SetValue{"1", state().findValue("1")->bytes, {}, {}, 1s}).code, OutcomeCode::QuotaExceeded);
  EXPECT_TRUE(set("1", kMaxValueTtl).applied());
  EXPECT_EQ(state().valueBytes(), state().values.weight() + ttlWeight("1"));
}

}  // namespace
}  // namespace clusterkit
