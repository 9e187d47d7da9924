// The hooks of an embedded node.
#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <future>
#include <mutex>

#include "library_node.hpp"
#include "support/eventually.hpp"

namespace clusterkit::test {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;

// What the program was hooked; its hooks run on a thread of their own.
class Heard {
 public:
  void add(const std::string& what) {
    const std::lock_guard lock(mutex_);
    heard_.push_back(what);
    changed_.notify_all();
  }
  bool waitFor(std::size_t count) {
    std::unique_lock lock(mutex_);
    return changed_.wait_for(lock, 20s, [&] { return heard_.size() >= count; });
  }
  bool waitForThis(const std::string& what) {
    std::unique_lock lock(mutex_);
    return changed_.wait_for(lock, 20s, [&] { return std::count(heard_.begin(), heard_.end(), what) != 0; });
  }
  std::vector<std::string> all() {
    const std::lock_guard lock(mutex_);
    return heard_;
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::vector<std::string> heard_;
};

TEST_F(LibraryNode, CheckWarnsOfAPartitionHookThatHasThrown) {
  std::atomic<int> throws = 0;
  NodeOptions hooked = options();
  hooked.hooks.onPartitionChange = [&](const PartitionChangedEvent& event) {
    if (event.partition != "partition-2") return;
    ++throws;
    throw std::runtime_error("no source responds");
  };
  Node node(hooked);
  node.start();
  std::string report;
  ASSERT_TRUE(eventually([&] {
    report = httpGet(httpPortOf(node), "/v1/check").body;
    return report.find("embeds inside has failed for partition-2 (") != std::string::npos;
  })) << report;
  EXPECT_THAT(report, testing::HasSubstr(R"("subject":"sinks","well":true)"));
  EXPECT_EQ(throws, 1);
}

TEST_F(LibraryNode, HooksAreCalledInOrderFromTheNodesOwnJoinOn) {
  Heard heard;
  EventSeq last;
  NodeOptions hooked = options();
  hooked.settings["cluster.partition_count"] = "4";
  hooked.hooks.onEvent = [&](const NodeEvent& event) {
    EXPECT_EQ(event.seq.value, last.value + 1) << event.type;
    EXPECT_NE(event.json.find("\"type\":\"" + event.type + "\""), std::string::npos);
    last = event.seq;
    heard.add(event.type);
  };
  hooked.hooks.onNodeJoin = [&](const NodeJoinedEvent& event) {
    heard.add("hook: " + event.node + " joined" + (event.bootstrap ? ", bootstrap, " : ", ") +
              std::to_string(event.clusterSize));
  };
  hooked.hooks.onPartitionChange = [&](const PartitionChangedEvent& event) {
    heard.add("hook: " + event.partition + " to " + event.newPrimary);
  };
  Node node(hooked);
  node.start();
  ASSERT_TRUE(heard.waitFor(12));
  node.stop();
  const auto all = heard.all();
  EXPECT_THAT(
      std::vector<std::string>(all.begin(), all.begin() + 7),
      ElementsAre("node_join", "hook: inside joined, bootstrap, 1", "rebalance_start", "partition_change",
                  "hook: partition-0 to inside", "partition_change", "hook: partition-1 to inside"));
}

TEST_F(LibraryNode, DataHooksAreCalledForEveryChangeOfAValue) {
  Heard heard;
  Node node(options());
  EXPECT_EQ(errorOf([&] { node.onDataChange({}); }),
            "the hook for changes of data is empty; give a function");
  for (const std::string name : {"a", "b"})
    node.onDataChange([&, name](const DataChangedEvent& event) {
      const DataValue value = node.getLocalData(event.key).value_or(DataValue{"nothing", 0});
      heard.add(name + ": " + event.key + (event.deleted ? " deleted" : " set") + ", " +
                std::to_string(event.size) + " bytes");
      EXPECT_EQ(event.type, "value_change");
      EXPECT_TRUE(value.version >= event.version || value.bytes == "nothing") << "older than the event";
    });
  node.start();
  ASSERT_TRUE(node.waitReady(20s));
  EXPECT_EQ(errorOf([&] { node.onDataChange([](const DataChangedEvent&) {}); }),
            "a hook is given before the node is started");
  node.setData("flag", "on");
  node.deleteData("flag");
  ASSERT_TRUE(heard.waitFor(4));
  EXPECT_THAT(heard.all(), ElementsAre("a: flag set, 2 bytes", "b: flag set, 2 bytes",
                                       "a: flag deleted, 0 bytes", "b: flag deleted, 0 bytes"));
}

// Two nodes in this process: one has the hooks, and the other joins, leaves and returns.
TEST_F(LibraryNode, AllSevenHooksAreCalledForAnotherNodesJoinLeaveAndReturn) {
  Heard heard;
  const std::uint16_t firstPort = freePort();
  NodeOptions hooked = real("first", firstPort), guest = real("guest", freePort());
  guest.settings["cluster.seeds"] = "127.0.0.1:" + std::to_string(firstPort);
  hooked.hooks.onNodeJoin = [&](const NodeJoinedEvent& e) {
    heard.add("join " + e.node + " " + std::to_string(e.clusterSize));
  };
  hooked.hooks.onNodeLeave = [&](const NodeLeftEvent& e) {
    heard.add("leave " + e.node + " " + e.reason + " " +
              std::to_string(e.partitionsOwned.size() + e.partitionsReplica.size()));
  };
  hooked.hooks.onNodeRejoin = [&](const NodeRejoinedEvent& e) {
    EXPECT_GT(e.offlineDuration, 0ms);
    EXPECT_LT(e.lastSeenAt, e.time);
    heard.add("rejoin " + e.node + " " + std::to_string(e.partitionsBeforeLeave.size()));
  };
  hooked.hooks.onRebalanceStart = [&](const RebalanceStartedEvent& e) {
    heard.add("start " + e.trigger + " " + e.triggerNode);
  };
  hooked.hooks.onRebalanceComplete = [&](const RebalanceCompletedEvent& e) {
    heard.add("complete " + e.trigger + " " + e.triggerNode);
  };
  hooked.hooks.movesData = false;
  hooked.hooks.onPartitionChange = [&](const PartitionChangedEvent& e) {
    EXPECT_FALSE(e.copyToNode.empty());
    EXPECT_FALSE(e.newPrimary.empty());
    heard.add("change " + e.reason);
  };
  hooked.hooks.onClusterHealthChange = [&](const ClusterHealthChangedEvent& e) {
    heard.add("health " + e.status + " " + std::to_string(e.healthyNodes) + "/" +
              std::to_string(e.totalNodes));
  };
  Node first(hooked);
  first.start();
  ASSERT_TRUE(first.waitReady(20s));
  {
    Node second(guest);
    second.start();
    ASSERT_TRUE(heard.waitForThis("complete node_join guest"));
  }
  ASSERT_TRUE(heard.waitForThis("leave guest health_check_failure 8"));
  Node again(guest);
  again.start();
  ASSERT_TRUE(heard.waitForThis("rejoin guest 8"));
  ASSERT_TRUE(heard.waitForThis("health healthy 2/2"));
  EXPECT_THAT(heard.all(),
              testing::IsSupersetOf({"join first 1", "start node_join first", "change initial_assignment",
                                     "join guest 2", "start node_join guest", "change rebalance",
                                     "health critical 1/2"}));
}

TEST_F(LibraryNode, TheHealthHookSaysCriticalUntilALostQuorumReturns) {
  Heard heard;
  NodeOptions hooked = real("first", freePort());
  hooked.hooks.onClusterHealthChange = [&](const ClusterHealthChangedEvent& e) {
    EXPECT_THAT(e.json, testing::HasSubstr("\"status\":\"" + e.status));
    heard.add(e.status + " of " + std::to_string(e.totalNodes));
  };
  hooked.hooks.onEvent = [](const NodeEvent& e) { EXPECT_NE(e.seq.value, 0U) << e.json; };
  const auto lastIs = [&](const std::string& what) {
    return eventually([&] { return !heard.all().empty() && heard.all().back() == what; }, 60s);
  };
  NodeOptions secondOptions = real("second", freePort()), thirdOptions = real("third", freePort());
  secondOptions.settings["cluster.seeds"] = thirdOptions.settings["cluster.seeds"] = hooked.httpListen;
  Node first(hooked);
  {
    Node second(secondOptions), third(thirdOptions);
    ASSERT_TRUE(startAll({&first, &second, &third}));
    ASSERT_TRUE(eventually(
        [&] {
          const auto verdict = httpGet(httpPortOf(first), "/v1/nodes/first/can-stop");
          return verdict.body.find("\"can_stop\":true") != std::string::npos;
        },
        60s))
        << "all three vote";
  }
  ASSERT_TRUE(lastIs("critical of 3"));
  Node second(secondOptions), third(thirdOptions);
  second.start();
  ASSERT_TRUE(lastIs("degraded of 3"));
  third.start();
  EXPECT_TRUE(lastIs("healthy of 3"));
}

TEST_F(LibraryNode, AHookThatThrowsIsCaughtAndTheNextEventGoesOn) {
  Heard heard;
  NodeOptions hooked = options();
  hooked.hooks.onNodeJoin = [&](const NodeJoinedEvent&) {
    heard.add("join");
    throw std::runtime_error("the program's own error");
  };
  hooked.hooks.onEvent = [&](const NodeEvent& event) {
    heard.add(event.type);
    throw 5;
  };
  Node node(hooked);
  node.start();
  EXPECT_TRUE(heard.waitFor(60));
  EXPECT_TRUE(node.waitReady(20s));
  node.stop();
  const std::size_t callsAtStop = heard.all().size();
  EXPECT_EQ(heard.all()[0], "node_join");
  EXPECT_EQ(heard.all()[1], "join");
  EXPECT_EQ(heard.all().size(), callsAtStop);
}

TEST_F(LibraryNode, S120_AHookThatNeverReturnsHoldsUpNeitherWritesNorTheStop) {
  std::promise<void> release;
  NodeOptions hooked = options();
  const Node* used = nullptr;
  const auto late = std::make_shared<std::promise<std::string>>();
  auto refusal = late->get_future();
  hooked.hooks.onEvent = [&used, late, end = release.get_future().share()](const NodeEvent&) {
    end.wait();
    late->set_value(errorOf([&] { used->getPartition("k"); }));
  };
  {
    Node node(hooked);
    used = &node;
    node.start();
    EXPECT_TRUE(node.waitReady(20s));
    node.setData("k", "v");
    EXPECT_EQ(node.getData("k").value_or(DataValue{}).bytes, "v");
    const auto before = std::chrono::steady_clock::now();
    node.stop();
    EXPECT_LT(std::chrono::steady_clock::now() - before, 6s);
  }
  release.set_value();
  EXPECT_EQ(refusal.get(), "the node was destroyed while this hook ran");
}

// Each of the three hangs in its first event; for several election timeouts nobody misses a heartbeat.
TEST_F(LibraryNode, S120_HooksThatNeverReturnOnThreeNodesCostNoElection) {
  std::promise<void> release;
  const std::shared_future<void> released = release.get_future().share();
  std::atomic<int> hanging{0};
  const std::uint16_t ports[] = {freePort(), freePort(), freePort()};
  std::vector<std::unique_ptr<Node>> nodes;
  for (const std::uint16_t port : ports) {
    NodeOptions hooked = real("node-" + std::to_string(nodes.size() + 1), port);
    hooked.settings["consensus.election_timeout"] = "1s";  // so long that a busy machine starts none
    if (!nodes.empty()) hooked.settings["cluster.seeds"] = "127.0.0.1:" + std::to_string(ports[0]);
    hooked.hooks.onEvent = [&hanging, released](const NodeEvent&) {
      ++hanging;
      released.wait();
    };
    nodes.push_back(std::make_unique<Node>(hooked));
    nodes.back()->start();
    ASSERT_TRUE(nodes.back()->waitReady(20s));
  }
  ASSERT_TRUE(eventually([&] { return hanging == 3 && nodes[0]->getNodes().size() == 3; }, 20s));
  const std::uint64_t term = statusNumber(ports[0], "term");
  ASSERT_NE(term, 0U);
  int written = 0;
  for (const auto end = std::chrono::steady_clock::now() + 5s; std::chrono::steady_clock::now() < end;)
    for (const auto& node : nodes) node->setData("k", std::to_string(++written));  // throws if refused
  EXPECT_EQ(nodes[1]->getData("k").value_or(DataValue{}).bytes, std::to_string(written));
  for (const std::uint16_t port : ports) EXPECT_EQ(statusNumber(port, "term"), term);
  EXPECT_EQ(hanging, 3) << "and no hook got a second event";
  release.set_value();
}

TEST_F(LibraryNode, TheDestructorWaitsForAHookThatOutlastsTheStop) {
  Heard heard;
  NodeOptions logged = options();
  const test::TempDir logs;
  const auto log = logs.path() / "node.log";
  logged.settings["log.file"] = log;
  logged.settings["log.level"] = "warn";
  {
    Node node(logged);
    node.onDataChange([&](const DataChangedEvent&) {
      heard.add("begun");
      EXPECT_TRUE(
          test::eventually([&] { return test::readFile(log).find("hook_awaited") != std::string::npos; }));
      EXPECT_THROW(node.setData("late", "v"), NodeError);
      heard.add(node.getLocalData("k").value_or(DataValue{}).bytes);
    });
    node.start();
    ASSERT_TRUE(node.waitReady(20s));
    node.setData("k", "v");
    ASSERT_TRUE(heard.waitFor(1));
  }
  EXPECT_THAT(heard.all(), ElementsAre("begun", "v"));
}

TEST_F(LibraryNode, ASlowHookGetsMoreEventsThanTheClusterRetains) {
  Heard heard;
  std::atomic<bool> written = false;
  NodeOptions forgetful = options();
  forgetful.settings["events.retain"] = "100";
  Node node(forgetful);
  node.onDataChange([&](const DataChangedEvent& event) {
    EXPECT_TRUE(eventually([&] { return written.load(); }, 2min));
    heard.add(event.key);
  });
  node.start();
  ASSERT_TRUE(node.waitReady(20s));
  std::vector<std::string> keys;
  for (int i = 0; i < 200; ++i) node.setData(keys.emplace_back(std::to_string(i)), "v");
  written = true;
  ASSERT_TRUE(heard.waitFor(keys.size()));
  EXPECT_EQ(heard.all(), keys);
}

}  // namespace
}  // namespace clusterkit::test
