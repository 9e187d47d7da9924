#include "torture/mixed_cluster.hpp"

#include <algorithm>
#include <set>

namespace clusterkit::test {
namespace {

constexpr const char* kMemberEvents = "node_join,node_rejoin,node_leave";

std::filesystem::path pluginsOf(const std::filesystem::path& daemon) {
  return std::filesystem::canonical(daemon).parent_path().parent_path() / "lib/clusterkit/plugins";
}

bool ownsAny(const TestNode& asked, const TestNode& node) {
  const auto owners = asked.owners();
  return owners.empty() || std::any_of(owners.begin(), owners.end(), [&](const auto& partition) {
           return std::count(partition.second.begin(), partition.second.end(), node.id()) > 0;
         });
}

void expectAllDelivered(const Hook& hook, const std::vector<std::uint64_t>& events) {
  const auto missing = [&] {
    std::set<std::uint64_t> delivered;
    for (const Told& event : hook.told()) delivered.insert(event.seq);
    std::vector<std::uint64_t> out;
    for (const std::uint64_t seq : events)
      if (delivered.empty() || (seq > *delivered.begin() && !delivered.contains(seq))) out.push_back(seq);
    return out;
  };
  EXPECT_TRUE(eventually([&] { return missing().empty(); })) << testing::PrintToString(missing());
}

}  // namespace

MixedCluster::MixedCluster(const Settings& settings)
    : TestCluster(settings + Settings{{"cluster.replication_factor", "2"}}),
      leadersHook_(folder(), "leaders") {}

TestNode& MixedCluster::addWith(const std::filesystem::path& daemon) {
  ownHooks_.push_back(std::make_unique<Hook>(folder(), "own-" + std::to_string(size() + 1)));
  TestNode& node = add(ownHooks_.back()->settings("own") + leadersHook_.settings("leaders") +
                       Settings{{"sink.own.events", kMemberEvents},
                                {"sink.leaders.events", kMemberEvents},
                                {"sink.leaders.scope", "leader"}});
  node.setDaemon(daemon);
  return node;
}

void MixedCluster::startAll(const std::filesystem::path& daemon) {
  for (std::size_t number = 1; number <= kNodes; ++number) addWith(daemon).start();
  ASSERT_TRUE(waitUntil([&] { return node(1).ready() && isWhole(); }));
}

bool MixedCluster::allRun() {
  for (std::size_t number = 1; number <= kNodes; ++number)
    if (!node(number).running()) return false;
  return true;
}

void MixedCluster::lead(const TestNode& node) {
  const HttpRequest handOver{.method = "POST", .target = "/v1/consensus/transfer?to=" + node.id()};
  ASSERT_TRUE(waitUntil([&] { return node.leader() == node.id() || node.send(handOver).status == 200; }));
}

std::uint64_t MixedCluster::lifeOf(const TestNode& node) {
  const TestNode& other = this->node(node.id() == "node-1" ? 2 : 1);
  return other.json("/v1/nodes/" + node.id())->optValue<std::uint64_t>("incarnation", 0);
}

void MixedCluster::restart(TestNode& node, const std::filesystem::path& daemon) {
  const std::uint64_t before = lifeOf(node);
  ASSERT_EQ(node.stop(), 0) << node.id();
  expectReturn(node, daemon, before);
}

void MixedCluster::replaceKilled(TestNode& node, const std::filesystem::path& daemon) {
  const std::uint64_t before = lifeOf(node);
  node.kill9();
  const TestNode& other = *running().front();
  ASSERT_TRUE(eventually([&] { return !ownsAny(other, node); })) << "the copies of " << node.id() << " stay";
  expectReturn(node, daemon, before);
}

void MixedCluster::expectReturn(TestNode& node, const std::filesystem::path& daemon,
                                std::uint64_t lifeBefore) {
  ASSERT_GT(lifeBefore, 0u);
  node.setDaemon(daemon);
  node.start();
  ASSERT_TRUE(waitUntil([&] { return lifeOf(node) > lifeBefore && node.ready() && isWhole(); })) << node.id();
  EXPECT_THAT(node.get("/v1/plugins").body, testing::HasSubstr(pluginsOf(daemon).string()));
}

void MixedCluster::ask(const TestNode& asked, const HttpRequest& request) {
  HttpAnswer response;
  ASSERT_TRUE(waitUntil([&] { return (response = asked.send(request)).status / 100 != 5; }));
  // 409: there is nothing to move, or it moves already.
  EXPECT_THAT(response.status, testing::AnyOf(200, 202, 409))
      << request.method << " " << request.target << ": " << response.body;
}

void MixedCluster::operate() {
  for (std::size_t number = 1; number <= kNodes; ++number) {
    const TestNode& asked = node(number);
    const std::string drained = node(number % kNodes + 1).id(), target = "/v1/nodes/" + drained;
    ask(asked, {.method = "PUT", .target = "/v1/kv/operated", .body = "x"});
    ask(asked, {.method = "DELETE", .target = "/v1/kv/operated"});
    ask(asked, {.method = "POST", .target = target + "/drain"});
    ASSERT_TRUE(waitUntil([&] { return asked.status(drained) == "left"; })) << drained;
    ask(asked, {.method = "POST", .target = target + "/undrain"});
    ASSERT_TRUE(waitUntil([&] { return isWhole(); })) << drained;
    ask(asked, {.method = "POST", .target = "/v1/rebalance"});
  }
  ASSERT_TRUE(waitUntil([&] { return isWhole(); }));
}

void MixedCluster::expectSinksGotAllEvents() {
  const auto oldest = node(1).json("/v1/events")->optValue<std::uint64_t>("oldest_seq", 1);
  const std::string since = "/v1/events?limit=1000&since=" + std::to_string(oldest - 1);
  const auto response = node(1).json(since + "&types=" + kMemberEvents)->getArray("events");
  ASSERT_FALSE(response.isNull());
  std::vector<std::uint64_t> events;
  for (unsigned i = 0; i < response->size(); ++i)
    events.push_back(response->getObject(i)->getValue<std::uint64_t>("seq"));
  expectAllDelivered(leadersHook_, events);
  for (std::size_t number = 1; number <= kNodes; ++number)
    expectAllDelivered(*ownHooks_.at(number - 1), events);
}

}  // namespace clusterkit::test
