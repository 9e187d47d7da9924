// The stories of a service that is sharded with the callbacks merge and drop, and with routes.
#include <gmock/gmock.h>

#include <algorithm>
#include <set>

#include "clients/sharded_service.hpp"

namespace clusterkit::test {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using Partitions = std::set<std::string>;

const std::string kConfirm = R"({"do":"confirm"})";

// Returns "no_route: …" for a failure, and the whole response otherwise.
std::string errorOf(const Poco::JSON::Object::Ptr& response) {
  if (!response->has("error")) return text(response);
  return response->getValue<std::string>("error") + ": " + response->getValue<std::string>("message");
}

Partitions ownedBy(const std::string& node, const OwnersByPartition& owners) {
  Partitions found;
  for (const auto& [partition, ids] : owners)
    if (std::ranges::count(ids, node) > 0) found.insert(partition);
  return found;
}

Partitions ledBy(const std::string& node, const OwnersByPartition& owners) {
  Partitions found;
  for (const auto& [partition, ids] : owners)
    if (ids.front() == node) found.insert(partition);
  return found;
}

Partitions lostBy(const std::string& node, const OwnersByPartition& before, const OwnersByPartition& after) {
  Partitions lost = ownedBy(node, before);
  for (const std::string& partition : ownedBy(node, after)) lost.erase(partition);
  return lost;
}

OwnersByPartition without(const std::string& node, OwnersByPartition owners) {
  for (auto& [partition, ids] : owners) std::erase(ids, node);
  return owners;
}

template <class Condition>
RecordedCalls where(RecordedCalls calls, Condition condition) {
  std::erase_if(calls, std::not_fn(condition));
  return calls;
}

RecordedCalls runningOf(const RecordedCalls& calls) { return where(calls, &RecordedCall::isRunning); }

TEST_P(Shards, RoutesToTheInstancesThatHaveStarted) {
  configure(6, 3, {{"rebalance.even_after", "1s"}});
  const std::string declared = addNode(), registered = addNodeWithoutService(), late = addNode();
  for (const std::string& id : {declared, registered, late}) node(id).start();
  ASSERT_TRUE(inTime([&] { return isAtRest(3); }));
  // An embedded program restarts its node, so the next one waits until this one has all primaries.
  start(declared);
  const auto leads = [&](const std::string& id) { return ledBy(id, owners()).size(); };
  ASSERT_TRUE(inTime([&] { return leads(declared) == 6 && isAtRest(3); }));

  ASSERT_EQ(node(registered).send({"PUT", "/v1/services/kv/kv", R"({"port":7002})"}).status, 200);
  ASSERT_EQ(runCli({"rebalance", "settings", "follow=kv"}).exitCode, 0);
  start(registered);
  ASSERT_TRUE(inTime([&] { return leads(declared) == 3 && leads(registered) == 3 && isAtRest(3); }));
  const OwnersByPartition before = owners();
  ASSERT_NO_FATAL_FAILURE(expectRoutes({declared, registered}, without(late, before)));

  const std::string partition = before.begin()->first, primary = before.at(partition).front();
  const std::string other = primary == declared ? registered : declared;
  ASSERT_EQ(runCli({"move", partition, primary}).exitCode, 0);  // The route must stay local.
  route(other, partition, /*keep=*/true);
  EXPECT_THAT(errorOf(program(other).ask(kConfirm)), testing::StartsWith("no_route: "));
  ASSERT_TRUE(inTime([&] {
    route(primary, partition, /*keep=*/true);
    return text(program(primary).ask(kConfirm)) == kOk;
  }));

  // A write that was routed before has missed the new instance.
  start(late);
  ASSERT_TRUE(inTime([&] { return leads(declared) == 2 && leads(late) == 2 && isAtRest(3); }));
  ASSERT_NO_FATAL_FAILURE(expectRoutes({declared, registered, late}, owners()));
  EXPECT_THAT(
      errorOf(program(primary).ask(kConfirm)),
      AllOf(testing::StartsWith("no_route: "), HasSubstr(partition + " have changed during the write")));
  EXPECT_THAT(calls({.callback = "drop"}), IsEmpty());
}

// The story of a growth from three to four nodes, in which the new one gets 12 copies.
class ShardGrowth : public Shards {
 protected:
  void grow(const std::string& handoff) {
    configure(24, 2, {{"rebalance.handoff", handoff}, {"rebalance.max_moves", "24"}});
    before_ = startInstances(3);
    ASSERT_NO_FATAL_FAILURE(blockAllMerges());
    ASSERT_NO_FATAL_FAILURE(blockOneMerge());
    setRules(kNew, {});
    ASSERT_TRUE(inTime([&] { return isAtRest(4) && hasDroppedAllReleased(); }));
    const OwnersByPartition after = owners();
    ASSERT_NO_FATAL_FAILURE(expectRoutes(kAll, after));
    EXPECT_THAT(ledBy(kNew, after), Not(IsEmpty()));
    expectMergesFromFormerOwners(after);
    expectDropsAfterMerges(after);
  }

 private:
  void blockAllMerges() {
    setRules(addNode(), {{"merge", "block"}});
    start(kNew);
    ASSERT_TRUE(inTime([&] { return runningOf(calls({.node = kNew})).size() >= 8; }));
    ASSERT_NO_FATAL_FAILURE(expectHooksToRun());
    ASSERT_NO_FATAL_FAILURE(expectRoutes(kAll, ownersOf(partitionsOf(calls({.node = kNew})))));
    EXPECT_EQ(calls({.node = kNew}).size(), 8u);
    EXPECT_THAT(calls({.callback = "drop"}), IsEmpty());
  }

  void expectHooksToRun() {
    if (GetParam().name != "go" && !isEmbedded()) return;  // Python has no other hooks.
    node(addNodeWithoutService({{"node.weight", "0"}})).start();
    ASSERT_TRUE(
        inTime([&] { return testing::Value(readFile(journal()), HasSubstr("node-4 joined node-5\n")); }));
  }

  void blockOneMerge() {
    const std::string slow = calls({.node = kNew}).front().partition;
    setRules(kNew, {{"merge " + slow, "block"}});
    ASSERT_TRUE(inTime([&] { return partitionsOf(calls({.callback = "drop"})).size() == 11; }));
    const RecordedCalls ofSlow = calls({.partition = slow});
    ASSERT_EQ(ofSlow.size(), 1u);
    EXPECT_TRUE(ofSlow.front().isRunning());
    EXPECT_EQ(ownedBy(kNew, owners()).size(), 11u);
    expectRoutes(kAll, ownersOf({slow}));
  }

  void expectMergesFromFormerOwners(const OwnersByPartition& after) {
    EXPECT_EQ(partitionsOf(calls({.node = kNew})), ownedBy(kNew, after));
    for (const std::string& partition : ownedBy(kNew, after)) {
      std::set<std::string> sources, formerOwners;
      for (const RecordedCall& merge : calls({kNew, "merge", partition})) sources.insert(merge.source);
      for (const std::string& id : before_.at(partition)) formerOwners.insert(serviceAddress(id));
      EXPECT_EQ(sources, formerOwners) << partition;
    }
  }

  void expectDropsAfterMerges(const OwnersByPartition& after) {
    for (const std::string& id : kAll)
      EXPECT_EQ(partitionsOf(calls({id, "drop"})), lostBy(id, before_, after)) << id;
    EXPECT_EQ(calls({.callback = "drop"}).size(), 12u);
    for (const RecordedCall& drop : calls({.callback = "drop"}))
      for (const RecordedCall& merge : calls({kNew, "merge", drop.partition}))
        EXPECT_LT(merge.endedAt, drop.beganAt) << drop.partition;
  }

  OwnersByPartition ownersOf(const Partitions& partitions) const {
    OwnersByPartition some = before_;
    std::erase_if(some, [&](const auto& entry) { return !partitions.contains(entry.first); });
    return some;
  }

  inline static const std::string kNew = "node-4";
  inline static const std::vector<std::string> kAll = {"node-1", "node-2", "node-3", kNew};
  OwnersByPartition before_;
};

TEST_P(ShardGrowth, MergesBeforeItRoutesAndDropsAfterward) { grow("immediate"); }

// Each wait ends after a minute, whereas a copy that nobody reports would take five.
TEST_P(ShardGrowth, NeedsNoTimeoutWithAnAcknowledgedHandoff) { grow("acknowledged"); }

TEST_P(Shards, RepeatsAMergeAndADropThatFail) {
  configure(4, 1);
  const OwnersByPartition before = startInstances(1);
  const auto isRepeated = [&](const std::string& id) {
    const RecordedCalls failed = where(calls({.node = id}), &RecordedCall::hasFailed);
    return failed.size() > partitionsOf(failed).size();
  };
  const auto checkSays = [&](const auto& matcher) {
    std::string said;
    inTime([&] { return testing::Value(said = runCli({"check"}).output, matcher); });
    EXPECT_THAT(said, matcher);
  };
  setRules("node-1", {{"drop", "fail"}});
  setRules(addNode(), {{"merge", "fail"}});
  start("node-2");
  ASSERT_TRUE(inTime([&] { return isRepeated("node-2"); }));
  checkSays(AllOf(HasSubstr("cannot merge from node-1: "), HasSubstr("the disk is full")));
  ASSERT_NO_FATAL_FAILURE(expectRoutes({"node-1", "node-2"}, before));
  EXPECT_THAT(calls({.callback = "drop"}), IsEmpty());

  setRules("node-2", {});
  ASSERT_TRUE(inTime([&] { return isAtRest(2) && isRepeated("node-1"); }));
  setRules("node-1", {});
  const Partitions moved = lostBy("node-1", before, owners());
  EXPECT_EQ(moved.size(), 2u);
  EXPECT_TRUE(inTime([&] {
    return partitionsOf(where(calls({"node-1", "drop"}), &RecordedCall::hasSucceeded)) == moved;
  }));
}

TEST_P(Shards, CancelsAMergeWhoseSourceDiesAndIgnoresItsSuccess) {
  // An embedded program dies with its node, and the story waits until that is marked down.
  configure(6, 2, isEmbedded() ? Settings{{"health.threshold", "6"}} : Settings{});
  const OwnersByPartition before = startInstances(2);
  const auto fromVictim = [&] {
    return where(calls({.node = "node-3"}),
                 [](const RecordedCall& call) { return call.source == serviceAddress("node-2"); });
  };
  setRules(addNode(), {{"merge", "block"}});
  start("node-3");
  ASSERT_TRUE(inTime([&] { return !fromVictim().empty(); }));
  const std::string partition = fromVictim().front().partition;

  program("node-2").kill();
  ASSERT_TRUE(inTime([&] { return calls({"node-3", "merge", partition}).size() > 1; }));
  const RecordedCalls merges = calls({"node-3", "merge", partition});
  EXPECT_TRUE(merges.front().isCanceled());
  EXPECT_TRUE(merges.front().hasSucceeded());
  EXPECT_EQ(merges.back().source, serviceAddress("node-1"));
  ASSERT_NO_FATAL_FAILURE(expectRoutes({"node-1", "node-3"}, {{partition, {"node-1"}}}));
  EXPECT_THAT(calls({.callback = "drop"}), IsEmpty());

  setRules("node-3", {});
  EXPECT_TRUE(inTime([&] { return ownedBy("node-3", owners()).contains(partition); }));
}

TEST_P(Shards, MergesAReturningPartitionOnlyAfterItsDropHasReturned) {
  configure(4, 1);
  const OwnersByPartition before = startInstances(1);
  setRules("node-1", {{"drop", "hold"}});
  start(addNode());
  ASSERT_TRUE(inTime([&] { return isAtRest(2) && calls({"node-1", "drop"}).size() == 2; }));
  const std::string held = calls({"node-1", "drop"}).front().partition;

  ASSERT_EQ(runCli({"drain", "node-2"}).exitCode, 0);
  // With asyncio, a drop runs to its end, because a thread that it awaits cannot be stopped.
  const bool cancelsDrops = GetParam().name != "asyncio";
  ASSERT_TRUE(inTime([&] { return !cancelsDrops || calls({"node-1", "drop", held}).front().isCanceled(); }));
  // The other partition's whole move gives a premature merge the time to begin.
  setRules("node-1", {{"drop " + held, "hold"}});
  ASSERT_TRUE(inTime([&] { return ledBy("node-1", owners()).size() == 3; }));
  EXPECT_THAT(calls({"node-1", "merge", held}), IsEmpty());
  EXPECT_THAT(calls({"node-2", "drop", held}), IsEmpty());

  setRules("node-1", {});
  ASSERT_TRUE(inTime([&] { return !calls({"node-1", "merge", held}).empty(); }));
  const RecordedCalls drops = calls({"node-1", "drop", held});
  ASSERT_EQ(drops.size(), 1u);
  EXPECT_EQ(drops.front().isCanceled(), cancelsDrops);
  EXPECT_LT(drops.front().endedAt, calls({"node-1", "merge", held}).front().beganAt);
  expectRoutes({"node-1"}, before);
}

TEST_P(Shards, HandsOverAndCancelsItsCallsWhenItCloses) {
  configure(6, 2, {{"health.interval", "10s"}});  // Otherwise a failover could pass for the handover.
  startInstances(2);
  setRules(addNode(), {{"merge", "hold"}});
  start("node-3");
  ASSERT_TRUE(inTime([&] { return !calls({"node-3", "merge"}).empty(); }));
  const std::string held = calls({"node-3", "merge"}).front().partition;
  setRules("node-3", {{"merge " + held, "hold"}});
  ASSERT_TRUE(inTime([&] { return partitionsOf(calls({.callback = "drop"})).size() == 3; }));
  const Partitions led = ledBy("node-3", owners());
  ASSERT_THAT(led, Not(IsEmpty()));
  ASSERT_FALSE(calls({"node-3", "merge", held}).front().isCanceled());

  DriverProcess& closing = program("node-3");
  closing.send(R"({"do":"close_shard"})");
  ASSERT_TRUE(inTime([&] { return calls({"node-3", "merge", held}).front().isCanceled(); }));
  ASSERT_TRUE(inTime([&] { return ledBy("node-3", owners()).empty(); }));
  if (!isEmbedded()) {
    EXPECT_TRUE(inTime([&] { return testing::Value(node("node-3").log(), HasSubstr("program_stopped")); }));
  }
  EXPECT_FALSE(closing.hasAnswer());
  setRules("node-3", {});
  EXPECT_EQ(text(closing.answer()), kOk);
  for (const std::string& partition : led)
    EXPECT_FALSE(route("node-3", partition)->optValue("is_local", false));
  expectRoutes({"node-1", "node-2"}, without("node-3", owners()));
}

class ShardRefusal : public Shards {
 protected:
  void expectRefusal(const std::string& id, const std::string& words) {
    const auto reason = HasSubstr(words);
    Poco::JSON::Object::Ptr response = tryToStart(id);
    if (isEmbedded()) {
      EXPECT_EQ(text(response), kOk);
      response = program(id).ask(R"({"do":"wait_ready"})");
      EXPECT_TRUE(inTime(
          [&] { return testing::Value(node(id).log(), AllOf(HasSubstr("callbacks_refused"), reason)); }));
    }
    EXPECT_THAT(errorOf(response), reason);
    EXPECT_THAT(errorOf(route(id, "partition-0")), testing::StartsWith("no_route: "));
    EXPECT_THAT(calls(), IsEmpty());
  }
};

TEST_P(ShardRefusal, NamesASafeHandoff) {
  configure(4, 1, {{"rebalance.handoff", "safe"}});
  expectRefusal(addNode(), "callbacks do not work with handoff = safe");
}

TEST_P(ShardRefusal, NamesAMissingAddress) {
  configure(4, 1);
  expectRefusal(addNodeWithoutService(), "node-1 has no address for the service kv: add [service.kv]");
}

INSTANTIATE_TEST_SUITE_P(Languages, ShardRefusal, testing::ValuesIn(kLanguages), nameOfLanguage);
INSTANTIATE_TEST_SUITE_P(Languages, Shards, testing::ValuesIn(kLanguages), nameOfLanguage);
INSTANTIATE_TEST_SUITE_P(Languages, ShardGrowth, testing::ValuesIn(kLanguages), nameOfLanguage);

}  // namespace
}  // namespace clusterkit::test
