// Large writes wait for admission, large lists are written on another thread, and urgent requests pass both.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <thread>
#include <vector>

#include "http/admission/write_window.hpp"
#include "http/support/raw_client.hpp"
#include "http/support/test_server.hpp"
#include "http/support/test_tls.hpp"
#include "support/eventually.hpp"

namespace clusterkit::http::test {
namespace {

using namespace std::chrono_literals;
using clusterkit::test::eventually;

TEST(WriteWindow, AdmitsWritesInOrderWhenOthersEnd) {
  const auto window = std::make_shared<WriteWindow>(100);
  std::string admitted;
  const auto enter = [&](char name, std::size_t bytes) {
    return window->enter(bytes, [&admitted, name] { admitted += name; });
  };
  const auto a = enter('a', 60), b = enter('b', 500);
  EXPECT_TRUE(a.admitted && b.admitted) << "a write of any size enters a window that is not full";
  auto c = enter('c', 90), gone = enter('x', 1), d = enter('d', 1), e = enter('e', 1);
  EXPECT_FALSE(c.admitted || d.admitted);
  gone.slot.reset();
  b.slot->release();
  b.slot->release();
  EXPECT_EQ(admitted, "c");
  c.slot.reset();
  EXPECT_EQ(admitted, "cde");
}

constexpr std::size_t kLargeWrite = 8 * 1024;

std::string withBody(const std::string& line, std::size_t bytes) {
  return line + " HTTP/1.1\r\nHost: test\r\nContent-Length: " + std::to_string(bytes) + "\r\n\r\n" +
         std::string(bytes, 'x');
}

// One large write fills the window.
class HttpOverload : public testing::Test {
 protected:
  static ServerOptions narrow(std::chrono::milliseconds timeout) {
    ServerOptions options;
    options.writes = std::make_shared<WriteWindow>(1);
    options.requestTimeout = timeout;
    return options;
  }
  RawClient sending(const std::string& request) {
    RawClient client(server_.port());
    client.send(request);
    return client;
  }
  RawClient waiting(const std::string& request) {
    const std::uint64_t before = stats().waitingBodies;
    RawClient client = sending(request);
    EXPECT_TRUE(eventually([&] { return stats().waitingBodies > before; }));
    return client;
  }
  const HttpStats& stats() { return server_.server().stats(); }
  static int statusOf(RawClient& client) { return client.receive().value_or(RawResponse{}).status; }

  ServerOptions options_ = narrow(60s);
  TestServer server_{options_};
  RawClient first_ = sending(withBody("PUT /keep", kLargeWrite));
  Responder underWay_ = server_.handler().takeKept();
};

TEST_F(HttpOverload, LargeWritesWaitUntilEarlierOnesEnd) {
  std::vector<RawClient> clients;
  for (const std::string key : {"a", "b", "c", "d"})
    clients.push_back(waiting(withBody("PUT /store/" + key, kLargeWrite) + get("/hello")));
  EXPECT_THAT(server_.handler().seen(), testing::ElementsAre("PUT /keep"));
  underWay_.respond({});
  for (RawClient& client : clients) {
    EXPECT_EQ(client.receive().value().body, "stored 8192");
    EXPECT_EQ(client.receive().value().body, "hello");
  }
  EXPECT_EQ(stats().waitingBodies, 0U);
}

TEST_F(HttpOverload, SmallAndUrgentRequestsPassLargeWritesThatWait) {
  const RawClient queued = waiting(withBody("PUT /store/a", kLargeWrite));
  EXPECT_EQ(exchange(server_.port(), withBody("PUT /store/small", 100)).status, 200);
  EXPECT_EQ(exchange(server_.port(), withBody("POST /renew", kLargeWrite)).body, "renewed");
  EXPECT_EQ(stats().waitingBodies, 1U);
}

TEST_F(HttpOverload, ABodyIsNotReadWhileAnotherOneIsQueued) {
  if (threadsUnderTest() > 1) GTEST_SKIP() << "each loop looks at its own queue";
  const RawClient queued = waiting(withBody("PUT /store/a", kLargeWrite));
  RawClient next =
      waiting("PUT /store/b HTTP/1.1\r\nHost: test\r\nExpect: 100-continue\r\nContent-Length: 8192\r\n\r\n");
  EXPECT_TRUE(server_.answers());
  EXPECT_TRUE(allByTls() || !next.hasInput()) << "only TLS may send something before the body is wanted";
  underWay_.respond({});
  EXPECT_EQ(statusOf(next), 100);
}

TEST_F(HttpOverload, AWriteThatWaitsTooLongIsRefusedAsNotApplied) {
  if (threadsUnderTest() > 1) GTEST_SKIP() << "each loop looks at its own queue";
  const auto expectRefusal = [this] {
    const RawResponse response = exchange(server_.port(), withBody("PUT /store/a", kLargeWrite));
    EXPECT_EQ(response.status, 503);
    EXPECT_NE(response.header("Retry-After"), "");
    EXPECT_THAT(response.body, testing::HasSubstr("not_applied"));
  };
  const auto waitFor = [this](std::chrono::milliseconds timeout) {
    options_.requestTimeout = timeout;
    server_.server().limit(onFreePort(options_));
  };
  waitFor(1s);
  expectRefusal();  // in the queue
  waitFor(60s);
  const RawClient queued = waiting(withBody("PUT /store/b", kLargeWrite));
  waitFor(1s);
  expectRefusal();  // before it was read
  EXPECT_EQ(stats().refusedBodies, 2U);
  EXPECT_TRUE(server_.handler().stored().empty());
}

TEST_F(HttpOverload, AWriteKeepsItsShareWhenItsClientDisconnects) {
  first_.reset();
  ASSERT_TRUE(eventually([&] { return stats().open == 0; }));
  waiting(withBody("PUT /store/gone", kLargeWrite)).reset();
  ASSERT_TRUE(eventually([&] { return stats().waitingBodies == 0; }));
  RawClient next = waiting(withBody("PUT /store/a", kLargeWrite));
  underWay_.respond({});
  EXPECT_EQ(statusOf(next), 200);
  EXPECT_EQ(server_.handler().stored().size(), 1U);
}

TEST_F(HttpOverload, AWriteGivesUpItsShareWhenItBecomesALongPoll) {
  struct EndlessPoll final : LongPoll {
    std::optional<Response> look() override { return std::nullopt; }
    Response giveUp() override { return {}; }
  };
  RawClient next = waiting(withBody("PUT /store/a", kLargeWrite));
  underWay_.poll(MonotonicTime::max(), std::make_unique<EndlessPoll>());
  EXPECT_EQ(statusOf(next), 200);
}

TEST_F(HttpOverload, AClientThatSendsSlowlyHoldsNoShare) {
  underWay_.respond({});
  const RawClient slow = sending(withBody("PUT /store/slow", kLargeWrite).substr(0, 100));
  EXPECT_EQ(exchange(server_.port(), withBody("PUT /store/a", kLargeWrite)).status, 200);
}

TEST_F(HttpOverload, WritesThatWaitAreRefusedWhenTheServerStops) {
  RawClient queued = waiting(withBody("PUT /store/a", kLargeWrite));
  first_.reset();
  server_.server().stop();
  EXPECT_EQ(statusOf(queued), 503);
}

TEST(HttpUrgentRequests, AreServedOnAConnectionOverTheLimit) {
  ServerOptions options;
  options.maxConnections = 1;
  TestServer server(options);
  RawClient busy(server.port());
  busy.send(get("/keep"));
  const Responder kept = server.handler().takeKept();
  EXPECT_EQ(exchange(server.port(), get("/hello")).status, 503);
  const RawResponse renewal = exchange(server.port(), withBody("POST /renew", 10));
  EXPECT_EQ(renewal.body, "renewed");
  EXPECT_EQ(renewal.header("Connection"), "close");
}

TEST(HttpOffload, TheLoopServesOthersWhileAListIsWritten) {
  std::promise<void> begun, mayEnd;
  TestServer server;
  RawClient client(server.port());
  client.send(get("/keep") + get("/hello"));
  Responder kept = server.handler().takeKept();
  kept.beforeAnswer([](Response& response) { response.with("X-Finished", "yes"); });
  kept.offload([&](Responder& to) {
    begun.set_value();
    mayEnd.get_future().wait();
    to.respond(jsonResponse("[]"));
  });
  begun.get_future().wait();
  EXPECT_TRUE(server.answers());
  mayEnd.set_value();
  EXPECT_EQ(client.receive().value().header("X-Finished"), "yes");
  EXPECT_EQ(client.receive().value().body, "hello");
}

TEST(HttpOffload, AnExceptionBecomesAnErrorResponse) {
  TestServer server;
  RawClient client(server.port());
  client.send(get("/keep"));
  server.handler().takeKept().offload(
      [](Responder&) { throw RequestError(ErrorCode::notFound, "no such list"); });
  EXPECT_EQ(client.receive().value().status, 404);
}

TEST(HttpOffload, NoListIsWrittenForAClientThatHasDisconnected) {
  if (threadsUnderTest() > 1) GTEST_SKIP() << "each loop has a render thread of its own";
  std::promise<void> mayEnd;
  std::atomic<bool> written{false};
  TestServer server;
  std::vector<RawClient> clients;
  const auto offload = [&](Continuation work) {
    clients.emplace_back(server.port()).send(get("/keep"));
    server.handler().takeKept().offload(std::move(work));
  };
  offload([&](Responder&) { mayEnd.get_future().wait(); });
  offload([&](Responder&) { written = true; });
  offload([](Responder& to) { to.respond({}); });
  clients[1].reset();
  EXPECT_TRUE(eventually([&] { return server.server().stats().open == 2; }));
  mayEnd.set_value();
  EXPECT_EQ(clients[2].receive().value().status, 200);
  EXPECT_FALSE(written);
}

TEST(HttpFairness, ARequestIsHandledBetweenCostlyContinuations) {
  if (threadsUnderTest() > 1) GTEST_SKIP() << "the order of work is that of one loop";
  constexpr int kClients = 10;
  std::atomic<int> done{0}, doneBeforeTheRequest{0};
  std::promise<void> allQueued;
  TestServer server;
  RawClient other(server.port());
  other.send(get("/hello"));
  ASSERT_TRUE(other.receive());
  std::vector<RawClient> clients;
  std::vector<Responder> kept;
  for (int i = 0; i < kClients; ++i) {
    clients.emplace_back(server.port()).send(get("/keep"));
    kept.push_back(server.handler().takeKept());
  }
  for (Responder& responder : kept)
    responder.resume([&](Responder& to) {
      if (done == 0) allQueued.get_future().wait();
      if (done == 1) other.send(withBody("PUT /store/a", 1));
      if (server.handler().stored().empty()) ++doneBeforeTheRequest;
      std::this_thread::sleep_for(10ms);  // stands for a list that is written
      ++done;
      to.respond({});
    });
  allQueued.set_value();
  for (RawClient& client : clients) EXPECT_TRUE(client.receive());
  EXPECT_LT(doneBeforeTheRequest, kClients);
}

}  // namespace
}  // namespace clusterkit::http::test
