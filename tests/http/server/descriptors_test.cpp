// A server in a process that has no descriptors left. Clients and server share one limit, so the clients take
// theirs before it is lowered: what then finds none is the server.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/resource.h>
#include <unistd.h>

#include <deque>
#include <string>
#include <vector>

#include "http/support/processor_time.hpp"
#include "http/support/raw_client.hpp"
#include "http/support/test_server.hpp"
#include "os/open_files.hpp"
#include "support/eventually.hpp"

#ifdef __SANITIZE_ADDRESS__
#define SKIP_WHERE_CHECKS_NEED_DESCRIPTORS \
  GTEST_SKIP() << "the check of virtual calls opens a pipe, and takes an object for garbage when it cannot"
#else
#define SKIP_WHERE_CHECKS_NEED_DESCRIPTORS
#endif

namespace clusterkit::http::test {
namespace {

using namespace std::chrono_literals;
using clusterkit::test::eventually;

const std::string kHead = "GET /hello HTTP/1.1\r\nHost: test\r\n", kEnd = "\r\n";

// The number that the next descriptor of this process gets.
rlim_t lowestFree() {
  const int fd = ::dup(STDERR_FILENO);
  EXPECT_GE(fd, 0);
  ::close(fd);
  return static_cast<rlim_t>(fd);
}

// While it lives this process opens no descriptor from this number on; those that are open stay open.
class DescriptorLimit {
 public:
  explicit DescriptorLimit(rlim_t end) {
    EXPECT_EQ(getrlimit(RLIMIT_NOFILE, &before_), 0);
    const rlimit low{end, before_.rlim_max};
    EXPECT_EQ(setrlimit(RLIMIT_NOFILE, &low), 0);
  }
  ~DescriptorLimit() { EXPECT_EQ(setrlimit(RLIMIT_NOFILE, &before_), 0); }
  DescriptorLimit(const DescriptorLimit&) = delete;
  DescriptorLimit& operator=(const DescriptorLimit&) = delete;

 private:
  rlimit before_{};
};

std::deque<RawClient> unconnected(std::size_t count) {
  std::deque<RawClient> clients;
  for (std::size_t i = 0; i < count; ++i) clients.push_back(RawClient::unconnected());
  return clients;
}

TEST(HttpDescriptors, S118_WithoutThemClientsAreTurnedAwayUntilOthersClose) {
  SKIP_WHERE_CHECKS_NEED_DESCRIPTORS;
  TestServer server;
  std::deque<RawClient> served = unconnected(3), refused = unconnected(20);
  const DescriptorLimit limit(lowestFree() + served.size());
  // Their requests are half sent, so that they are not idle and must not make room.
  for (RawClient& client : served) {
    client.connect(server.port());
    client.send(kHead);
  }
  ASSERT_TRUE(eventually([&] { return server.server().stats().accepted == served.size(); }));
  for (RawClient& client : refused) {
    client.connect(server.port());
    client.send(kHead + kEnd);
  }
  for (RawClient& client : refused) EXPECT_TRUE(client.endsWithin(5s)) << "left waiting";
  // Counted once it is done, which the client may see first.
  EXPECT_TRUE(eventually([&] { return server.server().stats().refused == refused.size(); }));
  EXPECT_EQ(server.server().stats().accepted, served.size());
  const ProcessorTime used;
  EXPECT_FALSE(served.front().endsWithin(1s));
  EXPECT_LT(used.soFar(), 50ms);

  for (RawClient& client : served) {
    client.send(kEnd);
    EXPECT_EQ(client.receive().value_or(RawResponse{}).body, "hello") << "whoever is in is served";
  }
  served.clear();
  refused.clear();
  EXPECT_TRUE(eventually([&] { return server.answers(); })) << "and others, when there are descriptors again";
}

// The limit is below all that the server has, so that it does not get its spare one back either. Its listener
// stays readable meanwhile.
TEST(HttpDescriptors, S118_WithoutEvenTheSpareOneClientsWaitAndCostNoProcessorTime) {
  SKIP_WHERE_CHECKS_NEED_DESCRIPTORS;
  const rlim_t belowTheServer = lowestFree();
  TestServer server;
  std::deque<RawClient> clients = unconnected(20);
  {
    const DescriptorLimit limit(belowTheServer);
    for (RawClient& client : clients) {
      client.connect(server.port());
      client.send(kHead + kEnd);
    }
    const ProcessorTime used;
    EXPECT_FALSE(clients.front().endsWithin(1s));
    EXPECT_LT(used.soFar(), 50ms);
    for (RawClient& client : clients) EXPECT_FALSE(client.hasInput()) << "it was answered";
    EXPECT_EQ(server.server().stats().accepted, 0U);
  }
  for (RawClient& client : clients) EXPECT_EQ(client.receive().value_or(RawResponse{}).body, "hello");
}

TEST(HttpDescriptors, ThatAreTooFewToStartAreNamed) {
  SKIP_WHERE_CHECKS_NEED_DESCRIPTORS;
  const rlim_t free = lowestFree();
  std::vector<std::string> said;
  for (rlim_t spare = 0; spare < 6; ++spare) {
    const DescriptorLimit limit(free + spare);
    try {
      const TestServer server;
    } catch (const ListenError& error) {
      said.emplace_back(error.what());
    }
  }
  // A socket that listens, an eventfd that wakes, an epoll instance that waits: each may be the one too many.
  EXPECT_GE(said.size(), 3U);
  EXPECT_THAT(said, testing::Each(testing::HasSubstr("Too many open files")));
}

// A node's server, with clients that have their sockets before the limit is set.
class HttpDescriptorReserve : public testing::Test {
 protected:
  static constexpr std::size_t kClients = 60, kFree = 60;
  static ServerOptions reserving() {
    ServerOptions options;
    options.reservesDescriptors = true;
    return options;
  }
  RawResponse ask(std::size_t client, const std::string& request) {
    clients_[client].connect(server_.port());
    clients_[client].send(request);
    return clients_[client].receive().value_or(RawResponse{});
  }

  TestServer server_{reserving()};
  std::deque<RawClient> clients_ = unconnected(kClients);
  const rlim_t first_ = lowestFree(), end_ = first_ + kFree;
  const std::size_t allowed_ = descriptorCeiling(end_, DescriptorUse::Client) - first_;
  const DescriptorLimit limit_{end_};
};

TEST_F(HttpDescriptorReserve, BusyClientsAreRefusedBeforeTheyUseItAndRenewalsAreServed) {
  ASSERT_GT(allowed_, kMinClientsPerListener);
  ASSERT_LT(allowed_, kClients - 2);
  std::vector<Responder> kept;
  for (std::size_t i = 0; i < allowed_; ++i) {
    clients_[i].connect(server_.port());
    clients_[i].send(get("/keep"));
    kept.push_back(server_.handler().takeKept());
  }
  EXPECT_EQ(ask(allowed_, get("/hello")).status, 503);
  EXPECT_EQ(ask(allowed_ + 1, "POST /renew HTTP/1.1\r\nHost: test\r\n\r\n").body, "renewed");
  for (std::size_t i = allowed_ + 2; i < kClients; ++i) clients_[i].connect(server_.port());
  ASSERT_TRUE(eventually([&] { return server_.server().stats().refused == kClients - allowed_; }));
  EXPECT_LE(lowestFree(), descriptorCeiling(end_, DescriptorUse::Refusal) + 1);
}

TEST_F(HttpDescriptorReserve, IdleClientsAreReplacedWithoutUsingIt) {
  if (threadsUnderTest() > 1) GTEST_SKIP() << "only the first loop closes idle clients";
  for (std::size_t i = 0; i < kClients; ++i) ASSERT_EQ(ask(i, get("/hello")).body, "hello") << i;
  EXPECT_LE(server_.server().stats().open, allowed_);
}

// All clients connect before the server starts, so it accepts them before it reads from any of them.
class HttpBurst : public testing::Test {
 protected:
  void arrive(const std::vector<std::string>& requests) {
    for (const std::string& request : requests) clients_.emplace_back(server_.port()).send(request);
  }
  void allowConnections(std::size_t count) {
    ServerOptions options;
    options.maxConnections = count;
    server_.limit(options);
  }
  int statusOf(std::size_t client) { return clients_[client].receive().value_or(RawResponse{}).status; }

  TestHandler handler_;
  HttpServer server_{onFreePort(), std::vector<RequestHandler*>{&handler_}};
  std::deque<RawClient> clients_;
};

TEST_F(HttpBurst, AnUnreadRequestKeepsItsConnectionAtTheLimit) {
  allowConnections(1);
  arrive({get("/hello"), get("/hello")});
  server_.start();
  EXPECT_EQ(statusOf(0), 200);
  EXPECT_EQ(statusOf(1), 503);
}

TEST_F(HttpBurst, ASilentClientIsClosedInsteadOfAnUnreadRequest) {
  allowConnections(2);
  arrive({get("/hello"), "", get("/hello")});
  server_.start();
  EXPECT_EQ(statusOf(0), 200);
  EXPECT_TRUE(clients_[1].endsWithin(5s));
  EXPECT_EQ(statusOf(2), 200);
}

TEST_F(HttpBurst, AnUnreadRequestKeepsTheLastDescriptor) {
  SKIP_WHERE_CHECKS_NEED_DESCRIPTORS;
  arrive({get("/hello"), get("/hello")});
  const DescriptorLimit limit(lowestFree() + 1);
  server_.start();
  EXPECT_EQ(statusOf(0), 200);
  EXPECT_TRUE(clients_[1].endsWithin(5s));
}

}  // namespace
}  // namespace clusterkit::http::test
