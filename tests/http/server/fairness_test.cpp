// Many clients with large or costly responses keep no other client waiting.
#include <fcntl.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <functional>
#include <thread>
#include <vector>

#include "fuzz/paired_socket.hpp"
#include "http/server/connection.hpp"
#include "http/server/shared_pages.hpp"
#include "http/support/answering_server.hpp"
#include "http/support/raw_client.hpp"
#include "http/support/test_server.hpp"
#include "support/eventually.hpp"

namespace clusterkit::http::test {
namespace {

// One connection in a turn that has no bytes left for large responses.
class SpentTurn : public testing::Test {
 protected:
  SpentTurn() {
    environment_.mailbox->adoptThread();
    environment_.largeBytesLeft = 0;
    sockets_.second.setBlocking(false);
  }
  void ask(const std::string& request) {
    sockets_.first.sendBytes(request.data(), static_cast<int>(request.size()));
    std::string scratch(ConnectionSocket::kRoom, '\0');
    connection_.onReadable(scratch, now_);
  }
  int arrived() { return sockets_.first.available(); }

  const ServerOptions options_{};
  TestHandler handler_;
  HttpStats stats_;
  ServerLoad load_;
  ConnectionEnvironment environment_{options_, handler_, stats_, load_, std::make_shared<Mailbox>(-1)};
  std::pair<Poco::Net::StreamSocket, Poco::Net::StreamSocket> sockets_ = fuzz::makePairedSockets();
  const MonotonicTime now_{};
  Connection connection_{1, sockets_.second, environment_, now_};
};

TEST_F(SpentTurn, ASmallResponseLeavesAtOnce) {
  ask(get("/nothing"));
  EXPECT_GT(arrived(), 0);
  EXPECT_FALSE(connection_.heldBack());
}

TEST_F(SpentTurn, ALargeResponseWaitsForATurnWithBytesLeftAndUsesThem) {
  ask(get("/big"));
  EXPECT_EQ(arrived(), 0);
  EXPECT_TRUE(connection_.heldBack());
  EXPECT_FALSE(connection_.wantsWrite()) << "a writable socket would wake the loop for nothing";
  environment_.largeBytesLeft = kBigBytes;
  connection_.onWritable(now_);
  EXPECT_FALSE(connection_.heldBack());
  EXPECT_GT(arrived(), 0);
  EXPECT_EQ(environment_.largeBytesLeft, kBigBytes - static_cast<std::size_t>(arrived()));
}

TEST_F(SpentTurn, TheLastResponseOfAConnectionIsNotCutWhileItWaits) {
  ask("GET /big HTTP/1.1\r\nHost: test\r\nConnection: close\r\n\r\n");
  const MonotonicTime late = connection_.deadline();
  connection_.onDeadline(late);
  EXPECT_FALSE(connection_.finished());
  EXPECT_GT(connection_.deadline(), late);
}

TEST_F(SpentTurn, AClientThatHasClosedItsDirectionStillGetsItsLastResponse) {
  ask("GET /big HTTP/1.1\r\nHost: test\r\nConnection: close\r\n\r\n");
  sockets_.first.shutdownSend();
  std::string scratch(ConnectionSocket::kRoom, '\0');
  connection_.onReadable(scratch, now_);
  EXPECT_FALSE(connection_.finished());
  environment_.largeBytesLeft = kBigBytes;
  connection_.onWritable(now_);
  EXPECT_GT(arrived(), 0);
}

TEST(HttpFairness, LargeResponsesArriveWholeWhileOtherClientsReadNothingOrLeave) {
  TestServer server;
  std::vector<RawClient> clients;
  for (int i = 0; i < 9; ++i) clients.emplace_back(server.port()).send(get("/big"));
  for (std::size_t i = 0; i < clients.size(); i += 3) clients[i].reset();
  EXPECT_TRUE(server.answers());
  for (const std::size_t i : {8u, 5u, 2u}) EXPECT_EQ(clients[i].receive().value().body.size(), kBigBytes);
}

Bytes countingBody(std::size_t from) {
  std::string text;
  while (text.size() < 6 * 1024 * 1024) text += std::to_string(from++) + "\n";
  return std::make_shared<const std::string>(std::move(text));
}

TEST(SharedPages, ABodyHasAFileFromItsSecondResponseUntilItIsGone) {
  SharedPages pages;
  Bytes body = std::make_shared<const std::string>(SharedPages::kMinBytes, 'x');
  pages.note(body);
  EXPECT_LT(pages.fileOf(body), 0);
  pages.note(body);
  const int file = pages.fileOf(body);
  ASSERT_GE(file, 0);
  for (int i = 0; i < 10; ++i) pages.note(std::make_shared<const std::string>(*body));
  EXPECT_EQ(pages.fileOf(body), file) << "bodies of one response take no file away";
  body.reset();
  pages.tidy();
  EXPECT_EQ(::fcntl(file, F_GETFD), -1);
}

// More bodies than files, so some lose theirs while they are under way.
TEST(SharedPages, EachClientGetsEveryByteOfItsOwnBody) {
  TestServer server;
  std::vector<std::pair<RawClient, Bytes>> clients;
  // The bodies are made first, because the server does not wait for ever for a client to read.
  std::vector<Bytes> bodies;
  for (std::size_t list = 1; list <= 5; ++list) bodies.push_back(countingBody(1'000'000'000'000'000 * list));
  for (const Bytes& body : bodies) {
    for (int i = 0; i < 3; ++i) {
      RawClient client(server.port());
      client.send(get("/keep"));
      Response response;
      response.body = Body(body);
      server.handler().takeKept().respond(std::move(response));
      if (i < 2) clients.emplace_back(std::move(client), body);  // the third one leaves
    }
  }
  for (auto& [client, body] : clients) EXPECT_TRUE(client.receive().value().body == *body);
}

class CostlyPoll final : public LongPoll {
 public:
  explicit CostlyPoll(std::function<void()> work) : work_(std::move(work)) {}
  std::optional<Response> look() override {
    work_();
    return std::nullopt;
  }
  Response giveUp() override { return {}; }

 private:
  std::function<void()> work_;
};

TEST(HttpFairness, ARequestIsHandledBetweenCostlyWaiters) {
  if (threadsUnderTest() > 1) GTEST_SKIP() << "the order of work is that of one loop";
  constexpr int kWaiters = 20;
  std::atomic<bool> changed{false};
  std::atomic<int> looks{0}, looksBeforeTheRequest{0};
  std::optional<RawClient> other;
  TestServer server;
  other.emplace(server.port()).send(get("/nothing"));
  ASSERT_TRUE(other->receive());
  const auto work = [&] {
    if (!changed) return;
    if (looks == 0) other->send("PUT /store/a HTTP/1.1\r\nHost: test\r\nContent-Length: 1\r\n\r\nx");
    if (server.handler().stored().empty()) ++looksBeforeTheRequest;
    std::this_thread::sleep_for(std::chrono::milliseconds(3));  // stands for a long list that is written
    ++looks;
  };
  std::vector<RawClient> waiters;
  for (int i = 0; i < kWaiters; ++i) {
    waiters.emplace_back(server.port()).send(get("/keep"));
    server.handler().takeKept().poll(MonotonicTime::max(), std::make_unique<CostlyPoll>(work));
  }
  ASSERT_TRUE(clusterkit::test::eventually([&] { return server.server().stats().waiting == kWaiters; }));
  changed = true;
  server.server().signaller()();
  EXPECT_TRUE(clusterkit::test::eventually([&] { return looks >= kWaiters; }));
  server.server().stop();
  EXPECT_LT(looksBeforeTheRequest, kWaiters);
}

// One handler sends a request on every other connection, so all of them are ready in the next turn.
TEST(HttpFairness, SmallResponsesDoNotWaitForAllSlowHandlersOfTheirTurn) {
  constexpr int kClients = 4;
  std::vector<RawClient> clients;
  std::atomic<int> handled{0};
  AnsweringServer server([&](const Request& request) {
    if (request.path == "/begin")
      for (RawClient& client : clients) client.send(get("/slow"));
    if (request.path != "/slow") return Response();
    const auto earlierHaveResponses = [&] {
      return std::ranges::count_if(clients, &RawClient::hasInput) == handled;
    };
    EXPECT_TRUE(clusterkit::test::eventually(earlierHaveResponses, std::chrono::seconds(5)));
    std::this_thread::sleep_for(std::chrono::milliseconds(1));  // stands for a list that is written
    ++handled;
    return Response();
  });
  for (int i = 0; i < kClients; ++i) {
    clients.emplace_back(server.port()).send(get("/connect"));
    ASSERT_TRUE(clients.back().receive());
  }
  ASSERT_EQ(server.asked().size(), kClients);  // Its lock orders the use of `clients` by both threads.
  ASSERT_EQ(exchange(server.port(), get("/begin")).status, 200);
  ASSERT_TRUE(clusterkit::test::eventually([&] { return handled == kClients; }));
  for (RawClient& client : clients) EXPECT_EQ(client.receive().value().status, 200);
}

}  // namespace
}  // namespace clusterkit::http::test
