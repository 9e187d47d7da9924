// Registration, ServiceWatch and cluster-wide instances in front of scripted nodes.
#include <gmock/gmock.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <clusterkit/registration.hpp>
#include <clusterkit/service_watch.hpp>
#include <deque>
#include <filesystem>
#include <future>

#include "clients/cpp/client/gzipped.hpp"
#include "clients/cpp/client/scripted_node.hpp"
#include "http/common/query.hpp"

namespace clusterkit::test {
namespace {

class Registering : public testing::Test {
 protected:
  Registering() {
    node.on("PUT", R"({"node":"n1"})");
    other.on("PUT", R"({"node":"n2"})");
  }

  ScriptedNode node, other;
  const std::vector<std::string> nodes{node.address(), other.address()};
  const NewService web{.name = "web", .id = "a", .address = "host"};
};

TEST_F(Registering, ReportsAtOnceToItsOwnNodeAndDeregistersOnce) {
  Registration registration(nodes, web);
  EXPECT_THAT(node.requests("PUT").at(0).body,
              testing::HasSubstr(R"("id":"heartbeat:a@host:0","ttl":"15000000000ns","status":"passing")"));
  EXPECT_EQ(node.last(), "POST /v1/services/web/a/pass?note=&check=heartbeat%3Aa%40host%3A0&node=n1 ");
  registration.close();
  registration.close();
  EXPECT_EQ(node.last(), "DELETE /v1/services/web/a?node=n1 ");
  EXPECT_EQ(node.count("DELETE"), 1u);
  EXPECT_EQ(other.count(""), 0u);
  EXPECT_EQ(errorCodeOf([&] { Registration(nodes, web, {.ttl = 0s}); }), "invalid");
}

TEST_F(Registering, ReportsAnExceptionAsCritical) {
  const Registration registration(nodes, web,
                                  {.health = []() -> ServiceHealth { throw std::runtime_error("broken"); }});
  EXPECT_THAT(node.requests("PUT").at(0).body, testing::HasSubstr(R"("status":"critical")"));
  EXPECT_EQ(node.count("POST /v1/services/web/a/fail?note=broken&"), 1u);
}

// nginx accepts a request line of 8 KiB by default. Every byte of these names and notes is escaped.
TEST_F(Registering, KeepsTheRequestLineOfAReportWithin8KiB) {
  const std::string name(128, '?');
  node.on("PUT", R"({"node":")" + name + R"("})");
  std::string euros;
  while (euros.size() < 9000) euros += "€";
  for (const std::string& note : {std::string(9000, '"'), euros, std::string(9000, '\xff')}) {
    const auto health = [&note] { return ServiceHealth{ServiceStatus::Passing, note}; };
    const Registration registration(nodes, {.name = name, .id = name, .address = name}, {.health = health});
    Services(nodes).report(name, ServiceStatus::Passing, note, name);
  }
  ASSERT_GE(node.count("POST"), 6u);
  for (const http::Request& report : node.requests("POST")) {
    EXPECT_LE(("POST " + report.path + "?" + report.query + " HTTP/1.1\r\n").size(), 8192u);
    const std::string sent = http::parameterIn(report.query, "note").value_or("");
    EXPECT_EQ(sent.size(), sent.starts_with('"') ? 2048u : 2046u);
  }
}

TEST_F(Registering, RegistersAgainAfterARestoreAndWhenTheInstanceIsLost) {
  const Registration registration(nodes, web, {.ttl = 60ms});
  node.setCluster(kSecondGeneration);
  ASSERT_TRUE(node.hears("PUT", 2));
  node.on("POST", http::test::refusal(404, "not_found"));
  ASSERT_TRUE(node.hears("PUT", 4));
  EXPECT_EQ(registration.lastError().value().code(), "not_found");
  node.on("POST", "{}");
  EXPECT_TRUE(eventually([&] { return !registration.lastError(); }));
}

TEST_F(Registering, RegistersAgainWhenAnotherNodeHasTakenTheAddress) {
  const Registration registration(nodes, web, {.ttl = 60ms}, {.timeout = 500ms});
  node.on("PUT", R"({"node":"n3"})");
  node.on("POST /v1/services/web/a/pass?note=&check=heartbeat%3Aa%40host%3A0&node=n1",
          http::test::refusal(503, "unavailable"));
  EXPECT_TRUE(node.hears("POST /v1/services/web/a/pass?note=&check=heartbeat%3Aa%40host%3A0&node=n3"));
}

TEST_F(Registering, WaitsInTheDestructorForAHealthFunctionThatCloses) {
  std::atomic<Registration*> toClose = nullptr;
  std::atomic<bool> returned = false;
  const auto health = [&] {
    if (Registration* const own = toClose.exchange(nullptr)) {
      own->close();
      returned = true;
    }
    return ServiceHealth();
  };
  std::optional<Registration> registration;
  registration.emplace(nodes, web, RegistrationOptions{.ttl = 60ms, .health = health});
  node.on("DELETE", noLeader());
  toClose = &*registration;
  ASSERT_TRUE(node.hears("DELETE"));
  auto destroyed = std::async(std::launch::async, [&] {
    registration.reset();
    return returned.load();
  });
  EXPECT_TRUE(node.hearsMore("DELETE", 3));
  node.on("DELETE", "{}");
  EXPECT_TRUE(destroyed.get());
}

TEST_F(Registering, SettlesAnUnansweredRegistrationBeforeItDeregisters) {
  Registration registration(nodes, web, {.ttl = 60ms});
  http::Response unknown =
      http::jsonResponse(R"({"error":{"code":"timeout","message":"x","outcome":"unknown"}})");
  unknown.status = 504;
  node.on("PUT", unknown);
  node.on("POST", http::test::refusal(404, "not_found"));
  ASSERT_TRUE(node.hears("PUT", 3));
  auto closed = std::async(std::launch::async, [&] { registration.close(); });
  EXPECT_TRUE(node.hearsMore("PUT", 4));
  EXPECT_EQ(node.count("DELETE"), 0u);
  node.on("PUT", R"({"node":"n1"})");
  closed.get();
  const std::vector<http::Request> sent = node.requests("PUT");
  EXPECT_EQ(*sent.at(1).headers.find("Idempotency-Key"), *sent.back().headers.find("Idempotency-Key"));
  EXPECT_THAT(node.last(), testing::StartsWith("DELETE"));
}

TEST_F(Registering, HasAnErrorAndClosesWhileTheHealthFunctionHangs) {
  std::promise<void> end;
  const auto calls = std::make_shared<std::atomic<int>>(0);
  const auto health = [calls, ended = end.get_future().share()] {
    if (++*calls > 1) ended.wait();
    return ServiceHealth();
  };
  Registration registration(nodes, web, {.ttl = 60ms, .health = health}, {.timeout = 1s});
  ASSERT_TRUE(eventually([&] { return *calls == 2; }));
  ASSERT_TRUE(eventually([&] { return registration.lastError().has_value(); }));
  EXPECT_THAT(registration.lastError().value().what(),
              testing::HasSubstr("health function has not returned"));
  registration.close();
  EXPECT_THAT(node.last(), testing::StartsWith("DELETE"));
}

std::ptrdiff_t entriesOf(const char* directory) {
  return std::ranges::distance(std::filesystem::directory_iterator(directory));
}

TEST_F(Registering, SharesThreadsAndDescriptorsAndEndsThemWithTheLastRegistration) {
  const auto threads = entriesOf("/proc/self/task"), descriptors = entriesOf("/proc/self/fd");
  std::deque<Registration> all;
  for (int i = 0; i < 50; ++i)
    all.emplace_back(nodes, NewService{.name = "web", .id = std::to_string(i)},
                     RegistrationOptions{.ttl = 1h});
  EXPECT_LE(entriesOf("/proc/self/task") - threads, 2);
  EXPECT_LE(entriesOf("/proc/self/fd") - descriptors, 8);
  all.clear();
  EXPECT_TRUE(eventually([&] { return entriesOf("/proc/self/task") <= threads; }));
  EXPECT_TRUE(eventually([&] { return entriesOf("/proc/self/fd") <= descriptors; }));
}

TEST_F(Registering, KeepsReportingBesideAHangingHealthFunctionAndAFailingInstance) {
  std::promise<void> end;
  std::atomic<int> calls = 0;
  const auto health = [&calls, ended = end.get_future().share()] {
    if (++calls > 1) ended.wait();
    return ServiceHealth();
  };
  node.on("POST /v1/services/failing", noLeader());
  const Registration hanging(nodes, {.name = "hanging"}, {.ttl = 60ms, .health = health});
  std::optional<Registration> failing(std::in_place, nodes, NewService{.name = "failing"});
  const Registration healthy(nodes, web, {.ttl = 60ms});
  EXPECT_EQ(failing->lastError().value().code(), "no_leader");
  EXPECT_TRUE(eventually([&] { return calls == 2; }));
  EXPECT_TRUE(node.hearsMore("POST /v1/services/web", 3));
  failing.reset();
  EXPECT_TRUE(node.hearsMore("POST /v1/services/web", 3));
  EXPECT_FALSE(healthy.lastError());
  end.set_value();
}

TEST_F(Registering, SharesNothingWithARegistrationOfAnotherTokenOrAFormerCluster) {
  const Registration first(nodes, web, {.ttl = 1h}, {.token = "ann"});
  const Registration second(nodes, web, {.ttl = 1h}, {.token = "bob"});
  EXPECT_EQ(http::test::shownBy(node.requests("PUT").back()), "Bearer bob");

  const std::string newCluster = "0000000200010000";
  node.setCluster(newCluster);
  node.on("GET /v1/access/self", http::test::refusal(503, "wrong_cluster"));
  const Registration third(nodes, web, {.ttl = 1h}, {.token = "ann"});
  EXPECT_EQ(*node.requests("POST").back().headers.find(http::kClusterHeader), newCluster);
}

TEST_F(Registering, LeavesTheInstanceAloneInTheChildOfAFork) {
  auto registration = std::make_unique<Registration>(nodes, web);
  const pid_t child = ::fork();
  if (child == 0) {
    const bool refused = registration->lastError().has_value();
    registration.reset();
    ::_exit(refused ? 0 : 1);
  }
  int status = -1;
  ASSERT_EQ(::waitpid(child, &status, 0), child);
  EXPECT_EQ(status, 0);
  EXPECT_EQ(node.count("DELETE"), 0u);
}

TEST_F(Registering, UsesAllAddressesForAClusterWideInstance) {
  Registration registration(nodes, web, {.ttl = 60ms, .clusterWide = true});
  node.on("POST", noLeader());
  EXPECT_TRUE(other.hears("POST /v1/services/web/a/pass?note=&check=heartbeat%3Aa%40host%3A0 "));
}

TEST_F(Registering, LeavesTheCheckOfAClusterWideInstanceToTheFirstNode) {
  const NewService checked{.name = "web", .id = "a", .address = "host", .checks = {{.tcp = "127.0.0.1:80"}}};
  const ClientOptions brief{.timeout = 300ms};
  node.on("PUT", noLeader());
  EXPECT_EQ(errorCodeOf([&] { Services(nodes, brief).addClusterWide(checked); }), "no_leader");
  EXPECT_EQ(errorCodeOf([&] { Registration(nodes, checked, {.clusterWide = true}, brief); }), "no_leader");
  EXPECT_EQ(other.count("PUT"), 0u);
}

TEST_F(Registering, ServicesUsesAllAddressesUntilTheInstanceIsLocalAgain) {
  Services services(nodes);
  node.on("PUT", noLeader());
  services.addClusterWide(web);
  services.report("web", ServiceStatus::Passing, "", "a");
  services.remove("web", "a");
  EXPECT_EQ(other.count("POST") + other.count("DELETE"), 2u);
  node.on("PUT", "{}");
  services.add(web);
  services.report("web", ServiceStatus::Passing, "", "a");
  EXPECT_EQ(node.count("POST"), 1u);
}

http::Response listWith(const std::string& id, std::uint64_t index, const std::string& age = "0") {
  http::Response response =
      http::jsonResponse(R"({"instances":[{"service":"web","id":")" + id +
                         R"(","node":"n1","status":"passing"}],"cursor":"c","full":true})");
  response.position = http::Position{LogIndex(index), Epoch(1)};
  return response.with(http::kAgeHeader, age);
}

TEST(WatchedList, ChangesOnlyWithItsContentAndNeverGoesBack) {
  ScriptedNode node;
  node.on("GET", listWith("a", 10));
  const ServiceWatch watch({node.address()}, "web", {"eu"});
  const ServiceWatch::List first = watch.instances();
  ASSERT_TRUE(node.hears("GET /v1/services/web?passing=true&tag=eu&changes=true&since=c&wait=5000ms"));
  for (const http::Response& response : {listWith("a", 11), listWith("old", 9)}) {
    node.on("GET", response);
    ASSERT_TRUE(node.hearsMore("GET", 2));
    EXPECT_EQ(watch.waitForChange(first, 0s), nullptr);
  }

  node.setCluster(kSecondGeneration);
  const ServiceWatch::List restored = watch.waitForChange(first, 1min);
  ASSERT_NE(restored, nullptr);
  EXPECT_EQ(restored->at(0).id, "old");
  node.setCluster(kFirstGeneration);
  node.on("GET", listWith("left behind", 99));
  ASSERT_TRUE(node.hearsMore("GET", 2));
  EXPECT_EQ(watch.instances(), restored);
}

TEST(WatchedList, AppliesChangesToACompressedListAndStaysFreshWithoutThem) {
  ScriptedNode node;
  const std::string target = "GET /v1/services/web?passing=true&changes=true";
  const auto instance = [](const std::string& id) {
    return R"({"service":"web","node":"n1","status":"passing","id":")" + id + "\"}";
  };
  const std::string list =
      gzipped(R"({"cursor":"1","full":true,"instances":[)" + instance("b") + "," + instance("c") + "]}");
  node.on("GET", http::jsonResponse(list).with("Content-Encoding", "gzip"));
  http::Response unchanged;
  unchanged.status = 204;
  node.on(target + "&since", unchanged);
  EXPECT_EQ(Services({node.address()}).find("web").size(), 2u);
  const ServiceWatch watch({node.address()}, "web");
  const ServiceWatch::List first = watch.instances();
  for (const http::Request& request : node.requests("GET"))
    EXPECT_NE(request.headers.find("Accept-Encoding"), nullptr);

  node.on(target + "&since=1", R"({"cursor":"2","full":false,"instances":[)" + instance("a") +
                                   R"(],"removed":[{"node":"n1","id":"c"},{"node":"n2","id":"b"}]})");
  const ServiceWatch::List second = watch.waitForChange(first, 1min);
  ASSERT_NE(second, nullptr);
  using testing::Field;
  EXPECT_THAT(*second, testing::ElementsAre(Field(&Service::id, "a"), Field(&Service::id, "b")));
  EXPECT_THAT(*first, testing::ElementsAre(Field(&Service::id, "b"), Field(&Service::id, "c")));

  EXPECT_EQ(watch.age(), Duration::max());
  node.on(target + "&since=2", unchanged.with(http::kAgeHeader, "0"));
  EXPECT_TRUE(eventually([&] { return watch.age() < 1h; }));
  EXPECT_EQ(watch.instances(), second);
  EXPECT_FALSE(watch.lastError());
}

TEST(WatchedList, KeepsItsListAndReportsItsAgeInAnOutage) {
  ScriptedNode node;
  node.on("GET", listWith("a", 10, "unknown"));
  ServiceWatch watch({node.address()}, "web");
  EXPECT_EQ(watch.age(), Duration::max());
  node.on("GET", listWith("a", 10, "3600000"));
  ASSERT_TRUE(eventually([&] { return watch.age() < 2h; }));
  node.on("GET", noLeader());
  ASSERT_TRUE(eventually([&] { return watch.lastError().has_value(); }));
  EXPECT_GE(watch.age(), 1h);
  EXPECT_EQ(watch.instances()->size(), 1u);
  node.on("GET", listWith("a", 10));
  EXPECT_TRUE(eventually([&] { return !watch.lastError() && watch.age() < 1h; }));

  auto changed = std::async(std::launch::async, [&] { return watch.waitForChange(watch.instances(), 1h); });
  watch.stop();
  EXPECT_EQ(changed.get(), nullptr);
}

}  // namespace
}  // namespace clusterkit::test
