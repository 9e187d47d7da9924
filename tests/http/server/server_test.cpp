// What well-behaved, slow and vanishing clients get from the server.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <string>
#include <vector>

#include "http/server/http_date.hpp"
#include "http/support/processor_time.hpp"
#include "http/support/raw_client.hpp"
#include "http/support/test_server.hpp"
#include "support/eventually.hpp"

namespace clusterkit::http::test {
namespace {

using namespace std::chrono_literals;
using clusterkit::test::eventually;

TEST(HttpServer, AnswersCarryIndexAndEpoch) {
  TestServer server;
  const RawResponse response = exchange(server.port(), get("/hello"));
  EXPECT_EQ(response.status, 200);
  EXPECT_EQ(response.body, "hello");
  EXPECT_EQ(response.header("X-ClusterKit-Index"), "42");
  EXPECT_EQ(response.header("X-ClusterKit-Epoch"), "7");
}

TEST(HttpServer, AnswersPipelinedRequestsInOrder) {
  TestServer server;
  RawClient client(server.port());
  std::string requests;
  for (int i = 0; i < 200; ++i) {
    requests += get("/hello") + "PUT /store/k" + std::to_string(i) +
                " HTTP/1.1\r\nHost: a\r\nContent-Length: " + std::to_string(i) + "\r\n\r\n" +
                std::string(static_cast<std::size_t>(i), 'x');
  }
  ASSERT_TRUE(client.send(requests));
  for (int i = 0; i < 200; ++i) {
    ASSERT_EQ(client.receive().value_or(RawResponse{}).body, "hello") << i;
    ASSERT_EQ(client.receive().value_or(RawResponse{}).body, "stored " + std::to_string(i));
  }
}

TEST(HttpServer, KeepsPipelinedRequestsWaitingForAnAnswerThatComesLater) {
  TestServer server;
  RawClient client(server.port());
  client.send(get("/keep") + get("/hello"));
  Responder first = server.handler().takeKept();
  EXPECT_TRUE(server.answers()) << "a waiting request must not hold up other clients";
  Response response;
  response.body = Body("late");
  first.respond(std::move(response));
  EXPECT_EQ(client.receive().value_or(RawResponse{}).body, "late");
  EXPECT_EQ(client.receive().value_or(RawResponse{}).body, "hello");
}

TEST(HttpServer, AnswersARequestThatArrivesByteByByte) {
  TestServer server;
  RawClient client(server.port());
  const std::string request =
      "PUT /store/slow HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n5;x=y\r\nhello\r\n0\r\nT: "
      "v\r\n\r\n" +
      get("/hello");
  for (const char byte : request) ASSERT_TRUE(client.send(std::string_view(&byte, 1)));
  EXPECT_EQ(client.receive().value_or(RawResponse{}).body, "stored 5");
  EXPECT_EQ(client.receive().value_or(RawResponse{}).body, "hello");
  EXPECT_EQ(server.handler().stored().at("slow"), "hello");
}

TEST(HttpServer, DecodesTheRestOfThePathAsOneKey) {
  TestServer server;
  exchange(server.port(), "PUT /store/a%2Fb/..%20c+d HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\nx");
  EXPECT_EQ(server.handler().stored().count("a/b/.. c+d"), 1U);
}

TEST(HttpServer, HeadGivesTheHeadersOfGetWithoutBody) {
  TestServer server;
  RawClient client(server.port());
  client.send("HEAD /hello HTTP/1.1\r\nHost: a\r\n\r\n" + get("/hello"));
  const auto head = client.receive(RawClient::Body::None);
  ASSERT_TRUE(head);
  EXPECT_EQ(head->status, 200);
  EXPECT_EQ(head->header("Content-Length"), "5");
  EXPECT_EQ(client.receive().value_or(RawResponse{}).body, "hello");
}

TEST(HttpServer, HeadThatTheParserRefusesGetsNoBodyEither) {
  TestServer server;
  RawClient client(server.port());
  client.send("HEAD /hello HTTP/1.1\r\n\r\n");  // no Host
  const auto head = client.receive(RawClient::Body::None);
  ASSERT_TRUE(head);
  EXPECT_EQ(head->status, 400);
  EXPECT_FALSE(client.receive()) << "the connection ends right after the head";
}

TEST(HttpServer, SaysContinueBeforeAnExpectedBody) {
  TestServer server;
  RawClient client(server.port());
  client.send("PUT /store/e HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\nExpect: 100-continue\r\n\r\n");
  EXPECT_EQ(client.receive().value_or(RawResponse{}).status, 100);
  client.send("hello");
  EXPECT_EQ(client.receive().value_or(RawResponse{}).body, "stored 5");
}

TEST(HttpServer, RefusesAnExpectedBodyWithoutAskingForIt) {
  TestServer server;
  RawClient client(server.port());
  client.send("PUT /store/e HTTP/1.1\r\nHost: a\r\nContent-Length: 10485760\r\nExpect: 100-continue\r\n\r\n");
  EXPECT_EQ(client.receive().value_or(RawResponse{}).status, 413);
}

TEST(HttpServer, ClosesAfterConnectionCloseAndAfterHttp10) {
  TestServer server;
  RawClient asked(server.port());
  asked.send("GET /hello HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
  EXPECT_EQ(asked.receive().value_or(RawResponse{}).header("Connection"), "close");
  EXPECT_TRUE(asked.endsWithin(1s));
  RawClient old(server.port());
  old.send("GET /hello HTTP/1.0\r\n\r\n");
  EXPECT_EQ(old.receive().value_or(RawResponse{}).body, "hello");
  EXPECT_TRUE(old.endsWithin(1s));
  RawClient kept(server.port());
  kept.send("GET /hello HTTP/1.0\r\nConnection: keep-alive\r\n\r\n");
  EXPECT_EQ(kept.receive().value_or(RawResponse{}).header("Connection"), "keep-alive");
}

TEST(HttpServer, AnswersAClientThatHasClosedItsOwnDirection) {
  TestServer server;
  RawClient client(server.port());
  client.send(get("/keep"));
  client.endSending();
  Responder kept = server.handler().takeKept();
  kept.fail({ErrorCode::notFound, "nothing", Applied::notApplicable});
  EXPECT_EQ(client.receive().value_or(RawResponse{}).status, 404);
}

TEST(HttpServer, AcceptsATargetInAbsoluteForm) {
  TestServer server;
  const auto ask = [&](const std::string& target) {
    return exchange(server.port(), "GET " + target + " HTTP/1.1\r\nHost: other\r\n\r\n");
  };
  EXPECT_EQ(ask("http://test:1/hello").body, "hello");
  EXPECT_EQ(ask("HTTP://[::1]:1/hello").body, "hello");
  for (const char* root : {"http://test", "http://test?a=/hello"}) EXPECT_EQ(ask(root).status, 404) << root;
  for (const char* wrong :
       {"http:///hello", "http://user@test/hello", "http://test#/hello", "https://test/hello"})
    EXPECT_EQ(ask(wrong).status, 400) << wrong;
}

TEST(HttpServer, SaysWhenItAnsweredAndThatNoCacheMayKeepIt) {
  TestServer server;
  const std::time_t before = std::time(nullptr);
  for (const char* path : {"/hello", "/nothing"}) {
    const RawResponse response = exchange(server.port(), get(path));
    EXPECT_EQ(response.header("Cache-Control"), "no-store") << path;
    std::tm date{};
    ASSERT_NE(::strptime(response.header("Date").c_str(), "%a, %d %b %Y %H:%M:%S GMT", &date), nullptr)
        << path;
    EXPECT_GE(::timegm(&date), before);
    EXPECT_LE(::timegm(&date), std::time(nullptr));
  }
}

TEST(DateHeader, ChangesWithTheSecond) {
  HttpDate date;
  EXPECT_EQ(date.at(784111777), "Sun, 06 Nov 1994 08:49:37 GMT");  // the example of RFC 9110, section 5.6.7
  EXPECT_EQ(date.at(784111777), "Sun, 06 Nov 1994 08:49:37 GMT");
  EXPECT_EQ(date.at(784111778), "Sun, 06 Nov 1994 08:49:38 GMT");
}

TEST(HttpServer, SendsALargeBodyToASlowReaderWhole) {
  TestServer server;
  RawClient client(server.port());
  client.setReceiveBuffer(256 * 1024);
  client.send(get("/big") + get("/hello"));
  EXPECT_TRUE(server.answers());
  const auto response = client.receive();
  ASSERT_TRUE(response);
  EXPECT_EQ(response->body.size(), kBigBytes);
  EXPECT_EQ(client.receive().value_or(RawResponse{}).body, "hello");
}

TEST(HttpServer, SurvivesAResetInTheMiddleOfAResponse) {
  TestServer server;
  for (int i = 0; i < 20; ++i) {
    RawClient client(server.port());
    client.setReceiveBuffer(4096);
    client.send(get("/big"));
    client.receiveSome();
    client.reset();
  }
  EXPECT_TRUE(server.answers());
  EXPECT_TRUE(eventually([&] { return server.server().stats().open == 0; }));
}

TEST(HttpServer, CutsOffAClientThatTakesNothing) {
  ServerOptions options;
  options.writeTimeout = 200ms;
  TestServer server(options);
  RawClient client(server.port());
  client.setReceiveBuffer(4096);
  client.send(get("/big"));
  EXPECT_TRUE(eventually([&] { return server.server().stats().timeouts == 1; }));
  EXPECT_TRUE(server.answers());
}

TEST(HttpServer, NoticesThatAClientHasGoneWhileItsRequestWaits) {
  TestServer server;
  RawClient client(server.port());
  client.send(get("/keep"));
  Responder kept = server.handler().takeKept();
  client.reset();
  EXPECT_TRUE(eventually([&] { return server.server().stats().open == 0; }));
  kept.fail({ErrorCode::notFound, "nobody hears this", Applied::notApplicable});
  EXPECT_TRUE(server.answers());
}

TEST(HttpServer, CutsOffRequestsThatDoNotArriveInTime) {
  ServerOptions options;
  options.requestTimeout = 1s;  // This begins at the accept, and so includes a TLS handshake.
  TestServer server(options);
  RawClient head(server.port());
  head.send("GET /hello HTTP/1.1\r\nHo");
  RawClient body(server.port());
  body.send("PUT /store/a HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\nhe");
  RawClient silent(server.port());
  EXPECT_EQ(head.receive().value_or(RawResponse{}).status, 408);
  EXPECT_EQ(body.receive().value_or(RawResponse{}).status, 408);
  EXPECT_TRUE(silent.endsWithin(3s));
  EXPECT_TRUE(server.handler().stored().empty());
}

TEST(HttpServer, DrippingBytesDoNotExtendTheDeadline) {
  ServerOptions options;
  options.requestTimeout = 1s;
  TestServer server(options);
  RawClient client(server.port());
  client.send("GET /hello HTTP/1.1\r\nHost: a\r\n");
  const auto begin = std::chrono::steady_clock::now();
  while (client.send("X: y\r\n") && !client.endsWithin(10ms) &&
         std::chrono::steady_clock::now() - begin < 5s) {
    if (server.server().stats().timeouts == 1) break;
  }
  EXPECT_EQ(server.server().stats().timeouts, 1U);
}

TEST(HttpServer, ClosesIdleConnections) {
  ServerOptions options;
  options.idleTimeout = 100ms;
  TestServer server(options);
  RawClient client(server.port());
  client.send(get("/hello"));
  EXPECT_EQ(client.receive().value_or(RawResponse{}).status, 200);
  EXPECT_TRUE(client.endsWithin(2s));
}

TEST(HttpServer, AnAnswerThatDoesNotComeInTimeIs504) {
  ServerOptions options;
  options.answerTimeout = 100ms;
  TestServer server(options);
  RawClient client(server.port());
  client.send(get("/keep") + get("/hello"));
  Responder late = server.handler().takeKept();
  EXPECT_EQ(client.receive().value_or(RawResponse{}).status, 504);
  late.fail({ErrorCode::internal, "late", Applied::unknown});
  EXPECT_EQ(client.receive().value_or(RawResponse{}).body, "hello")
      << "a late answer must not be taken for the next one";
}

// The second begins after a response to a new client. By then the server has handled what the test sent
// before, so TLS handshakes and disconnects are not counted.
std::chrono::nanoseconds processorTimeOfAnIdleSecond(const TestServer& server) {
  RawClient last(server.port());
  last.send(get("/hello"));
  EXPECT_EQ(last.receive().value_or(RawResponse{}).status, 200);
  const ProcessorTime used;
  EXPECT_FALSE(last.endsWithin(1s));
  return used.soFar();
}

TEST(HttpServer, UsesNoProcessorTimeWhenNothingHappens) {
  TestServer server;
  std::deque<RawClient> clients;
  for (int i = 0; i < 50; ++i) {
    clients.emplace_back(server.port());
    if (i % 2 == 0) clients.back().send(get("/keep"));
  }
  std::deque<Responder> kept;
  for (int i = 0; i < 25; ++i) kept.push_back(server.handler().takeKept());
  for (int i = 0; i < 50; i += 4) clients[static_cast<std::size_t>(i)].endSending();
  EXPECT_LT(processorTimeOfAnIdleSecond(server), 50ms);
  EXPECT_FALSE(clients[1].endsWithin(0ms));
}

// Found by the fuzzer: a request that was not whole yet was parsed again in every turn of the loop.
TEST(HttpServer, HalfSentRequestsCostNoProcessorTime) {
  TestServer server;
  std::deque<RawClient> clients;
  for (const std::string half :
       {"GET /hel", "PUT /store/a HTTP/1.1\r\nHost: a\r\nContent-Le",
        "PUT /store/a HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nhe"}) {
    clients.emplace_back(server.port());
    clients.back().send(half);
  }
  EXPECT_LT(processorTimeOfAnIdleSecond(server), 50ms);
  EXPECT_FALSE(clients[1].endsWithin(0ms));
}

TEST(HttpServer, RefusesAnAddressInUseAndABadOne) {
  TestServer server;
  TestHandler handler;
  ServerOptions options;
  options.listen = "127.0.0.1:" + std::to_string(server.port());
  try {
    HttpServer second(options, handler);
    FAIL() << "two servers on one port";
  } catch (const ListenError& error) {
    EXPECT_EQ(error.reason(), ListenError::Reason::AddressInUse);
    EXPECT_THAT(error.what(), testing::HasSubstr(options.listen));
  }
  options.listen = "127.0.0.1:notaport";
  EXPECT_THROW(HttpServer(options, handler), ListenError);
}

TEST(HttpServer, StoppingLetsTheAnswerUnderWayFinish) {
  TestServer server;
  RawClient idle(server.port());
  RawClient busy(server.port());
  busy.send(get("/keep"));
  Responder kept = server.handler().takeKept();
  std::thread stopping([&] { server.server().stop(); });
  EXPECT_TRUE(idle.endsWithin(2s));
  kept.respond({});
  EXPECT_EQ(busy.receive().value_or(RawResponse{}).status, 200);
  EXPECT_TRUE(busy.endsWithin(2s));
  stopping.join();
  EXPECT_THROW(RawClient client(server.port()), std::runtime_error);
}

// Also those that one thread has accepted for another that has just ended.
TEST(HttpServer, StoppingLeavesNoClientWaiting) {
  for (int round = 0; round < 20; ++round) {
    TestServer server;
    std::deque<RawClient> clients;
    std::thread stopping;
    try {
      for (int i = 0; i < 200; ++i) {
        clients.emplace_back(server.port());
        if (i == 50) stopping = std::thread([&] { server.server().stop(); });
      }
    } catch (const std::runtime_error&) {
      // Nobody listens any more.
    }
    stopping.join();
    for (RawClient& client : clients) {
      // The kernel tells whoever came in the moment that the listener was closed only when it speaks.
      client.send(get("/hello"));
      ASSERT_TRUE(client.endsWithin(2s)) << "left waiting in round " << round;
    }
  }
}

TEST(HttpServer, AResponderMayOutliveTheServer) {
  auto server = std::make_unique<TestServer>();
  RawClient client(server->port());
  client.send(get("/keep"));
  Responder kept = server->handler().takeKept();
  server.reset();
  kept.respond({});
  EXPECT_TRUE(client.endsWithin(2s));
}

}  // namespace
}  // namespace clusterkit::http::test
