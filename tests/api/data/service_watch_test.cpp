// A client that applies the changes of a service has its list, whichever nodes it asks.
#include "api/data/service_watch.hpp"

#include <gtest/gtest.h>

#include <map>
#include <random>

#include "api/common/service_message.hpp"
#include "base/cluster_generation.hpp"
#include "cluster/apply/state_fixture.hpp"

namespace clusterkit::http {
namespace {

using InstanceTexts = std::map<std::pair<std::string, std::string>, std::string>;

InstanceTexts listedIn(const ClusterState& state, const ServiceFilter& filter) {
  InstanceTexts list;
  for (const ServiceView& instance : findInstances(state, filter.query())) {
    JsonText json;
    writeService(json, state, instance);
    list[{instance.service->node, instance.service->spec.id}] = json.take();
  }
  return list;
}

// Follows a service as the client libraries do, and counts the kinds of responses.
struct ListFollower {
  ServiceFilter filter;
  InstanceTexts list = {};
  std::optional<MapCursor> cursor = {};
  std::size_t fullLists = 0, deltas = 0, instances = 0, removals = 0, silences = 0;

  // Returns false if the node is behind the cursor.
  bool poll(const ClusterState& state) {
    ServiceWatch watch(filter, cursor);
    if (watch.isAheadOf(state)) return false;
    if (watch.hasNews(state) || watch.hasMoved())
      take(watch.json(state));
    else
      ++silences;
    return true;
  }

  void take(const std::string& text) {
    const JsonBody body(text);
    cursor = parseMapCursor(Query("since=" + body.requiredText("cursor"), {"since"}));
    const bool isFull = body.flag("full").value();
    ++(isFull ? fullLists : deltas);
    if (isFull) list.clear();
    for (const JsonBody& gone : body.objects("removed")) {
      list.erase({gone.requiredText("node"), gone.requiredText("id")});
      ++removals;
    }
    std::size_t begin = text.find(R"({"service":)", 1);
    for (const JsonBody& one : body.objects("instances")) {
      const std::size_t end = text.find("\"}", text.find(R"("problem":)", begin)) + 2;
      list[{one.requiredText("node"), one.requiredText("id")}] = text.substr(begin, end - begin);
      begin = end + 1;
      ++instances;
    }
  }
};

// A seeded stream of all the commands that can change how an instance is listed.
class RandomServiceCommands {
 public:
  explicit RandomServiceCommands(unsigned seed) : random_(seed) {}

  std::uint32_t below(std::uint32_t limit) { return static_cast<std::uint32_t>(random_() % limit); }

  CommandBody next(const ClusterState& state) {
    const int number = static_cast<int>(1 + below(4));
    const NodeId node = "node-" + std::to_string(number);
    const std::string id = "s" + std::to_string(below(12));
    const std::uint32_t kind = below(100);
    if (kind < 40) return RegisterService{instance(state, node, id)};
    if (kind < 50) return DeregisterService{node, below(8) == 0 ? "" : id};
    if (kind < 70) return SetCheckStatuses{node, {{below(4) == 0 ? "disk" : id, status(), id}}};
    if (kind < 75) return RegisterService{ownRecord(state, node)};
    return membership(state, number);
  }

 private:
  CheckStatus status() { return below(2) == 0 ? CheckStatus::Passing : CheckStatus(1 + below(3)); }

  ServiceRecord ownRecord(const ClusterState& state, const NodeId& node) {
    ServiceRecord own;
    own.node = node;
    own.external = state.findNode(node) == nullptr;
    if (own.external) own.spec.address = "host-" + std::to_string(below(3));
    addCheck(own, "disk");
    return own;
  }

  void addCheck(ServiceRecord& service, const std::string& id) {
    ServiceCheck& check = service.checks.emplace_back();
    check.spec.id = id;
    check.spec.interval = 10s;
    check.status = status();
  }

  ServiceRecord instance(const ClusterState& state, const NodeId& node, const std::string& id) {
    ServiceRecord service;
    service.node = node;
    service.external = state.findNode(node) == nullptr;
    service.spec = {below(12) == 0 ? "rare" : "web", id, "", below(3), {}, {}};
    for (const char* tag : {"a", "b"})
      if (below(2) == 0) service.spec.tags.emplace_back(tag);
    service.clusterWide = !service.external && below(4) == 0;
    if (service.clusterWide) service.spec.address = "pod";
    if (below(3) > 0) addCheck(service, id);
    return service;
  }

  CommandBody membership(const ClusterState& state, int number) {
    const NodeRecord* known = state.findNode("node-" + std::to_string(number));
    NodeSpec spec = known != nullptr ? known->spec : nodeSpec(number);
    spec.version = versionWithLevel("0.9.0", kNewestLevel);
    if (known == nullptr) {
      spec.member = MemberId(++members_);
      return AddNode{spec, {}};
    }
    const std::uint32_t kind = below(40);
    if (kind == 0)
      return RecoverCluster{state.facts->id, nextGeneration(state.facts->id, random_()).value(), spec.member};
    if (kind < 3) return RemoveNode{spec.member};
    spec.httpAddress = "10.0.0." + std::to_string(below(3)) + ":80";
    spec.services.assign(below(2), {"web", "", "", below(3), {}, {}});
    if (kind < 8) return UpdateNode{spec};
    ++spec.boot;
    if (kind < 16) return RejoinNode{spec, {}};
    SetNodeStatus command;
    command.member = spec.member;
    command.status = below(2) == 0 ? NodeStatus::Active : NodeStatus(1 + below(6));
    return command;
  }

  std::mt19937 random_;
  std::uint64_t members_ = 100;
};

class ServiceWatches : public StateFixture {
 protected:
  void SetUp() override {
    NodeSpec founder = nodeSpec(1);
    founder.version = versionWithLevel("0.9.0", kNewestLevel);
    builder_ = StateBuilder(ClusterState());
    ASSERT_TRUE(run(CreateCluster{clusterFacts(), founder, kNewestLevel}).applied());
  }

  void add(const std::string& name, const std::string& id, std::vector<std::string> tags = {}) {
    ServiceRecord service;
    service.node = "node-1";
    service.spec = {name, id, "", static_cast<std::uint32_t>(index_), std::move(tags), {}};
    ASSERT_TRUE(run(RegisterService{service}).applied());
  }
  void addMany(int count, const std::vector<std::string>& tags = {}) {
    for (int i = 0; i < count; ++i) add("web", std::to_string(i), tags);
  }
  void remove(const std::string& id) { ASSERT_TRUE(run(DeregisterService{"node-1", id}).applied()); }
  ListFollower following(ServiceFilter filter) const {
    ListFollower follower{std::move(filter)};
    follower.poll(state());
    follower.fullLists = follower.instances = 0;
    return follower;
  }
  static ClusterState restarted(const ClusterState& state) {
    return std::get<ClusterState>(readSnapshot(writeSnapshot(state)));
  }

  // Three nodes apply the same log. Each lags at times, and forgets its history when it restarts.
  void followRandomly(unsigned seed, std::vector<ListFollower>& followers) {
    RandomServiceCommands random(seed);
    std::vector<Command> log;
    const std::uint64_t first = index_ + 1;
    std::vector<ClusterState> nodes(3, state());
    for (int step = 0; step < 800; ++step) {
      const CommandBody body = random.next(state());
      run(body);
      log.push_back({{MemberId(1), 1, sequence_}, now_, {}, body});
      ClusterState& node = nodes[random.below(3)];
      StateBuilder applier(random.below(50) == 0 ? restarted(node) : node);
      const std::uint64_t last = index_ - random.below(2);
      for (std::uint64_t index = node.appliedIndex.value + 1; index <= last; ++index)
        applier.apply(LogIndex(index), term_, log[index - first]);
      node = applier.state();
      for (ListFollower& follower : followers) {
        const ClusterState& asked = nodes[random.below(3)];
        const std::optional<MapCursor> before = follower.cursor;
        if (random.below(3) == 0 || !follower.poll(asked)) continue;
        ASSERT_EQ(follower.list, listedIn(asked, follower.filter))
            << "seed " << seed << ", step " << step << ", " << follower.filter.key();
        if (before && before->cluster == follower.cursor->cluster) {
          ASSERT_GE(follower.cursor->index, before->index);
        }
      }
    }
  }
};

TEST_F(ServiceWatches, DeltasFromRandomNodesAlwaysGiveTheFullList) {
  using Want = ServiceQuery::Want;
  for (const unsigned seed : {1U, 2U}) {
    SetUp();
    std::vector<ListFollower> followers = {{{"web"}},
                                           {{"rare"}},
                                           {{"web", {}, {}, Want::PassingOnly}},
                                           {{"web", {"a"}}},
                                           {{"web", {"a", "b"}, "node-2", Want::PassingOnly}}};
    ASSERT_NO_FATAL_FAILURE(followRandomly(seed, followers));
    EXPECT_GT(followers[0].deltas, followers[0].fullLists);
    for (const ListFollower& follower : followers) EXPECT_GT(follower.removals, 0U) << follower.filter.key();
  }
}

TEST_F(ServiceWatches, OneChangeOfALargeServiceSendsOneInstance) {
  addMany(300);
  ListFollower follower = following({"web"});
  add("web", "7");
  remove("8");
  EXPECT_FALSE(ServiceWatch(follower.filter, follower.cursor).isLarge(state()));
  EXPECT_TRUE(ServiceWatch(follower.filter, {}).isLarge(state()));
  follower.poll(state());
  EXPECT_EQ(std::tuple(follower.fullLists, follower.instances, follower.removals), std::tuple(0U, 1U, 1U));
}

TEST_F(ServiceWatches, ChangesOutsideTheFilterOnlyMoveTheCursor) {
  addMany(4, {"a"});
  for (const ServiceFilter& filter : {ServiceFilter{"web", {"b"}}, ServiceFilter{"web", {}, "node-2"}}) {
    ServiceWatch watch(filter, following(filter).cursor);
    for (int round = 0; round < 20; ++round) {
      add("web", "new", {"a"});
      add("web", "new");
      remove("new");
      ASSERT_FALSE(watch.hasNews(state())) << filter.key();
    }
    EXPECT_TRUE(watch.hasMoved());
    EXPECT_FALSE(watch.needsFullList(state()));
  }
}

TEST_F(ServiceWatches, AnUnknownServiceStaysQuietWhileOthersVanishAndNodesRestart) {
  ListFollower follower = following({"web"});
  add("db", "a");
  remove("a");
  follower.poll(state());
  follower.poll(restarted(state()));
  EXPECT_EQ(follower.silences, 2U);
  add("web", "a");
  follower.poll(state());
  EXPECT_EQ(follower.list.size(), 1U);
}

TEST_F(ServiceWatches, AnUnhealthyNodeThatGoesDownChangesTheProblemOfItsInstances) {
  addMany(2);
  NodeSpec second = nodeSpec(2);
  second.version = node(1).spec.version;
  ASSERT_TRUE(run(AddNode{second, {}}).applied());
  ServiceRecord own;
  own.node = "node-1";
  own.checks.emplace_back().spec.id = "disk";
  ASSERT_TRUE(run(RegisterService{own}).applied());
  ListFollower follower = following({"web"});
  ASSERT_TRUE(run(status(1, NodeStatus::Down)).applied());
  follower.poll(state());
  EXPECT_EQ(follower.list, listedIn(state(), follower.filter));
}

TEST_F(ServiceWatches, ACursorOfAnotherFilterGetsTheFullList) {
  addMany(2);
  EXPECT_TRUE(ServiceWatch({"web"}, following({"web", {"a"}}).cursor).needsFullList(state()));
}

TEST_F(ServiceWatches, TheLogIsBoundedByTheInstancesAndGoesWithThem) {
  add("db", "only");
  EXPECT_TRUE(state().serviceIndex.instanceChanges.empty());
  addMany(20);
  const ListFollower follower = following({"web"});
  for (int i = 0; i < 20; ++i) add("web", "0");
  EXPECT_TRUE(ServiceWatch(follower.filter, follower.cursor).needsFullList(state()));
  for (int i = 0; i < 20; ++i) remove(std::to_string(i));
  EXPECT_TRUE(state().serviceIndex.instanceChanges.empty());
}

}  // namespace
}  // namespace clusterkit::http
