// A watcher that asks any of several nodes, each with its own lag and history, misses nothing or is told so.
#include "api/values/value_watch.hpp"

#include <gmock/gmock.h>

#include <deque>
#include <map>
#include <random>

#include "base/json_body.hpp"
#include "cluster/apply/values/values_fixture.hpp"
#include "cluster/quota/watch_mark.hpp"

namespace clusterkit::http {
namespace {

using Known = std::map<std::string, std::string>;

class Watches : public ValuesFixture {
 protected:
  struct Node {
    explicit Node(ValueHistory::Limits limits) : history(limits) {}
    ValueHistory history;
    EventLines items{changeItem};
    std::size_t applied = 0;  // commands
  };
  struct Applied {
    ClusterState state;
    std::vector<std::shared_ptr<const ClusterEvent>> events;
  };

  void SetUp() override {
    CreateCluster creation{clusterFacts(), nodeSpec(1), kOldestLiveLevel};
    creation.firstNode.version = versionWithLevel("0.8.0", kOldestLiveLevel);
    builder_ = StateBuilder(ClusterState());
    ASSERT_TRUE(run(creation).applied());
  }

  void commit(CommandBody body) {
    ASSERT_TRUE(run(std::move(body)).applied());
    log_.push_back({state(), events_});
  }
  // One publication for all that the node lacks of the first `commands`. A snapshot comes without events.
  void catchUp(Node& node, std::size_t commands, bool bySnapshot = false) {
    std::vector<std::shared_ptr<const ClusterEvent>> events;
    for (; node.applied < commands; ++node.applied)
      events.insert(events.end(), log_[node.applied].events.begin(), log_[node.applied].events.end());
    if (bySnapshot) events.clear();
    node.history.onState(log_[node.applied - 1].state, events);
  }
  void catchUp(Node& node) { catchUp(node, log_.size()); }

  // One request. Returns the words of its items.
  std::string poll(Node& node, std::size_t bytes = 1 << 20) {
    ValueWatch watch(node.history, node.items, keys_,
                     cursor_.empty() ? WatchCursor() : parseWatchCursor(cursor_, keys_));
    std::string words;
    watch.advance(log_[node.applied - 1].state, bytes, [&](std::string_view word, const Body& json) {
      words.append(words.empty() ? "" : " ").append(word);
      take(word, JsonBody(json.view()));
    });
    cursor_ = watch.cursor();
    return words;
  }
  void take(std::string_view word, const JsonBody& item) {
    if (word == "reset") known_.clear();
    if (word == "reset" || word == "synced") return;
    const std::string key = item.requiredText("key");
    EXPECT_TRUE(keys_.covers(key)) << key;
    if (word != "present") received_.emplace_back(item.requiredNumber("version"), key);
    if (word == "deleted")
      EXPECT_EQ(known_.erase(key), 1U) << key;
    else
      known_[key] = item.requiredText("value");
  }

  // Checks that the watcher has its keys as of its cursor and, once synced, got every change since `from`.
  void expectInStep(const WatchCursor& from, bool wasReset) {
    const WatchCursor at = parseWatchCursor(cursor_, keys_);
    EXPECT_GE(at.last, from.last);
    std::vector<std::pair<std::uint64_t, std::string>> changes;
    Known expected;
    for (const Applied& applied : log_)
      for (const auto& event : applied.events) {
        const auto* change = std::get_if<ValueChange>(&event->body);
        if (!change || event->seq > at.last || !keys_.covers(change->key)) continue;
        if (event->seq > from.last) changes.emplace_back(change->version, change->key);
        expected.erase(change->key);
        if (change->bytes && (at.synced || change->key <= at.given)) expected[change->key] = *change->bytes;
      }
    EXPECT_EQ(known_, expected);
    if (from.synced && !wasReset) {
      EXPECT_EQ(received_, changes);
    }
    received_.clear();
  }

  std::deque<Applied> log_;
  WatchedKeys keys_{"a/"};
  std::string cursor_;
  Known known_;
  std::vector<std::pair<std::uint64_t, std::string>> received_;
};

TEST_F(Watches, StayInStepWithRandomWritesAtRandomNodes) {
  std::mt19937 random(1);
  const auto key = [&random] {
    return std::string(random() % 3 == 0 ? "b/" : "a/") + std::to_string(random() % 12);
  };
  commit(renewWatchMark());
  std::deque<Node> nodes;
  nodes.emplace_back(ValueHistory::Limits());
  nodes.emplace_back(ValueHistory::Limits{.changeBytes = 1000, .valueBytes = 300, .interestChanges = 3});
  nodes.emplace_back(ValueHistory::Limits{.changeBytes = 1000, .interests = 0});
  for (Node& node : nodes) catchUp(node);
  int resets = 0, synced = 0;
  for (int turn = 0; turn < 1000 && !HasFailure(); ++turn) {
    const std::string bytes = std::to_string(turn);
    if (random() % 3 == 0) commit(SetValue{key(), bytes, {}});
    if (random() % 6 == 0)
      commit(ChangeValues{{}, {toPut(key(), bytes), toDelete(key()), toPut(key(), bytes + "+")}});
    if (random() % 50 == 0) commit(ChangeValues{{}, {toDeletePrefix(key())}});
    Node& node = nodes[random() % nodes.size()];
    if (random() % 2 == 0) catchUp(node, log_.size(), random() % 20 == 0);
    if (random() % 100 < (turn / 40 % 2 == 0 ? 0 : 85)) continue;
    const WatchCursor from = cursor_.empty() ? WatchCursor() : parseWatchCursor(cursor_, keys_);
    const std::string words = poll(node, 1 + random() % 400);
    const bool wasReset = words.find("reset") != std::string::npos;
    expectInStep(from, wasReset);
    resets += wasReset;
    synced += words.ends_with("synced");
  }
  EXPECT_GT(resets, 3);
  EXPECT_GT(synced, 3);
}

TEST_F(Watches, OfQuietKeysOutlastAnyNumberOfOtherChanges) {
  Node node({.changeBytes = 1000});
  commit(SetValue{"a/1", "x", {}});
  catchUp(node);
  const std::vector<std::shared_ptr<ValueHistory::Interest>> neighbours{
      node.history.follow({""}), node.history.follow({"a"}), node.history.follow({"a/0"}),
      node.history.follow({"a/1", false}), node.history.follow({"a/11"})};
  EXPECT_EQ(poll(node), "reset present synced");
  for (int i = 0; i < 100; ++i) commit(SetValue{"a0", "", {}});
  commit(SetValue{"a/1", "y", {}});
  catchUp(node);
  EXPECT_EQ(poll(node), "set");
  commit(SetValue{"a/2", "z", {}});
  for (int i = 0; i < 100; ++i) commit(SetValue{"a0", "", {}});
  catchUp(node);
  EXPECT_EQ(poll(node), "reset present present synced") << "its own change is gone";
}

TEST_F(Watches, TakeLostBytesFromTheStateOrBeginAgain) {
  Node node({.valueBytes = 0});
  commit(SetValue{"a/1", "x", {}});
  catchUp(node);
  poll(node);
  commit(SetValue{"a/1", "y", {}});
  catchUp(node, log_.size(), true);
  EXPECT_EQ(poll(node), "set");
  commit(SetValue{"a/1", "lost", {}});
  commit(SetValue{"a/1", "z", {}});
  catchUp(node);
  EXPECT_EQ(poll(node), "reset present synced");
  EXPECT_EQ(known_, (Known{{"a/1", "z"}}));
  commit(ChangeValues{{}, {toPut("a/1", "kept"), toPut("a/2", "lost")}});
  commit(SetValue{"a/2", "z", {}});
  catchUp(node);
  EXPECT_EQ(poll(node), "reset present present synced") << "no half of the transaction";
}

TEST_F(Watches, KeepNoOverwrittenValueUntilSomebodyWatches) {
  Node node({});
  commit(SetValue{"a/1", "x", {}});
  catchUp(node);
  commit(SetValue{"a/1", "y", {}});
  const std::weak_ptr<const std::string> bytes = state().findValue("a/1")->bytes.pointer();
  const auto holders = bytes.use_count();
  catchUp(node);
  EXPECT_EQ(bytes.use_count(), holders);
  EXPECT_FALSE(node.history.needsNewMark(state()));
  poll(node);
  EXPECT_TRUE(node.history.needsNewMark(state()));
  commit(renewWatchMark());
  EXPECT_FALSE(node.history.needsNewMark(state()));
}

TEST_F(Watches, ResumeAtANodeWithoutWatchersOnlyAfterTheMark) {
  for (const bool marked : {false, true}) {
    Node first({}), other({});
    commit(marked ? CommandBody(renewWatchMark()) : SetValue{"b", "", {}});
    catchUp(first);
    catchUp(other);
    poll(first);
    commit(SetValue{"a/1", "overwritten", {}});
    commit(SetValue{"a/1", "z", {}});
    catchUp(other);
    EXPECT_EQ(poll(other), marked ? "set set" : "reset present synced");
  }
}

TEST_F(Watches, ReleaseTheHistoryOnceItHasPassedEveryCursor) {
  ValueHistory history({.changeBytes = 1000});
  commit(renewWatchMark());
  ClusterState later = state();
  history.onState(later, {});
  const auto bytes = std::make_shared<const std::string>("x");
  const auto write = [&](std::uint64_t times) {
    for (std::uint64_t i = 0; i < times; ++i) {
      ClusterEvent event;
      event.seq = EventSeq(later.nextEvent.value++);
      event.body = ValueChange{.key = "k", .bytes = bytes};
      history.onState(later, std::vector{std::make_shared<const ClusterEvent>(event)});
    }
  };
  write(kWatchMarkReach + 5);
  EXPECT_GT(bytes.use_count(), 5);
  write(100);
  EXPECT_EQ(bytes.use_count(), 1);
}

TEST_F(Watches, GetATransactionInOnePieceAndWaitAtANodeThatIsBehind) {
  Node ahead({}), behind({});
  commit(renewWatchMark());
  catchUp(ahead);
  catchUp(behind);
  poll(ahead);
  commit(ChangeValues{{}, {toPut("a/1", "x"), toPut("a/2", "x")}});
  commit(SetValue{"a/3", "x", {}});
  catchUp(ahead);
  EXPECT_EQ(poll(ahead, 1), "set set");
  EXPECT_EQ(poll(behind), "");
  catchUp(behind);
  EXPECT_EQ(poll(behind), "set");
}

}  // namespace
}  // namespace clusterkit::http
