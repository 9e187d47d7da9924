// What more clients get than the server lets in, and more bytes than it keeps.
#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <string>

#include "http/support/raw_client.hpp"
#include "http/support/test_server.hpp"
#include "support/eventually.hpp"

namespace clusterkit::http::test {
namespace {

using namespace std::chrono_literals;
using clusterkit::test::eventually;

TEST(HttpCaps, HundredsOfHalfSentRequestsDelayNobody) {
  TestServer server;
  std::deque<RawClient> slow;
  for (int i = 0; i < 400; ++i) {
    slow.emplace_back(server.port());
    slow.back().send(i % 2 == 0 ? "GET /hello HTTP/1.1\r\nHost: a"
                                : "PUT /store/x HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\nx");
  }
  for (int i = 0; i < 20; ++i) EXPECT_TRUE(server.answers());
}

TEST(HttpCaps, WhenFullTheOldestIdleConnectionGoes) {
  ServerOptions options;
  options.maxConnections = 4;
  TestServer server(options);
  std::deque<RawClient> clients;
  for (int i = 0; i < 4; ++i) {
    clients.emplace_back(server.port());
    clients.back().send(get("/hello"));
    ASSERT_EQ(clients.back().receive().value_or(RawResponse{}).status, 200);
  }
  EXPECT_TRUE(server.answers());
  const auto hasEnded = [](RawClient& client) { return client.endsWithin(1ms); };
  EXPECT_TRUE(eventually([&] { return std::any_of(clients.begin(), clients.end(), hasEnded); }));
  // Of several threads each makes room among its own.
  if (threadsUnderTest() > 1) return;
  EXPECT_TRUE(hasEnded(clients.front()));
  clients.back().send(get("/hello"));
  EXPECT_EQ(clients.back().receive().value_or(RawResponse{}).status, 200);
}

TEST(HttpCaps, WhenFullOfWorkANewConnectionIsAnswered503) {
  ServerOptions options;
  options.maxConnectionsPerSource = 2;
  TestServer server(options);
  RawClient first(server.port()), second(server.port());
  first.send(get("/keep"));
  second.send(get("/keep"));
  Responder one = server.handler().takeKept();
  Responder two = server.handler().takeKept();
  RawClient third(server.port());
  const auto refused = third.receive();
  ASSERT_TRUE(refused);
  EXPECT_EQ(refused->status, 503);
  EXPECT_EQ(refused->header("Retry-After"), "1");
  one.respond({});
  two.respond({});
  EXPECT_EQ(first.receive().value_or(RawResponse{}).status, 200);
}

// Returns when the server has begun to read it.
void sendHalfARequest(RawClient& client) {
  client.send("PUT /store/e HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\nExpect: 100-continue\r\n\r\n");
  EXPECT_EQ(client.receive().value_or(RawResponse{}).status, 100);
}

TEST(HttpCaps, WhenFullOfHalfSentRequestsOthersAreStillAnswered) {
  ServerOptions options;
  options.maxConnections = 50;
  TestServer server(options);
  std::deque<RawClient> slow;
  for (int i = 0; i < 50; ++i) {
    slow.emplace_back(server.port());
    sendHalfARequest(slow.back());
  }
  EXPECT_TRUE(eventually([&] { return server.answers(); }))
      << "the oldest half-sent request has to make room";
}

TEST(HttpCaps, WhenFullOfHalfSentRequestsFromEverywhereOthersAreStillAnswered) {
  ServerOptions options;
  options.maxConnections = 50;
  TestServer server(options);
  std::deque<RawClient> slow;
  for (int i = 0; i < 50; ++i) {
    slow.push_back(RawClient::unconnected());
    slow.back().comeFrom("127.0.1." + std::to_string(i + 1));
    slow.back().connect(server.port());
    sendHalfARequest(slow.back());
  }
  std::deque<RawClient> served;  // and stay, so that each takes the place of a slow one
  std::deque<Responder> kept;
  for (int i = 0; i < 10; ++i) {
    const auto comesIn = [&] {
      RawClient client = RawClient::unconnected();
      client.comeFrom("127.0.2." + std::to_string(i + 1));
      client.connect(server.port());
      client.send(get("/hello"));
      if (client.receive().value_or(RawResponse{}).status != 200) return false;
      client.send(get("/keep"));
      kept.push_back(server.handler().takeKept());
      served.push_back(std::move(client));
      return true;
    };
    ASSERT_TRUE(eventually(comesIn, 20s)) << "client " << i;
  }
}

TEST(HttpCaps, LimitsTheBodiesUnderWay) {
  ServerOptions options;
  options.bodyBytesInFlight = 1500 * 1024;
  TestServer server(options);
  const std::string line = "PUT /store/b HTTP/1.1\r\n";
  const std::string head = line + "Host: a\r\nContent-Length: 1048576\r\n\r\n";
  RawClient first(server.port());
  first.send(line + "Expect: 100-continue\r\n" + head.substr(line.size()));
  EXPECT_EQ(first.receive().value_or(RawResponse{}).status, 100);
  first.send("x");
  RawClient second(server.port());
  second.send(line + "Expect: 100-continue\r\n" + head.substr(line.size()));
  ASSERT_TRUE(eventually([&] { return server.server().stats().waitingBodies == 1; }));
  first.send(std::string(1048575, 'x'));
  EXPECT_EQ(first.receive().value_or(RawResponse{}).body, "stored 1048576");
  EXPECT_EQ(second.receive().value_or(RawResponse{}).status, 100);
  second.send(std::string(1048576, 'y'));
  EXPECT_EQ(second.receive().value_or(RawResponse{}).status, 200);
}

}  // namespace
}  // namespace clusterkit::http::test
