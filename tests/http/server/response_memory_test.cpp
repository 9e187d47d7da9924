// Clients that do not read take only so much memory, and keep nobody else from a response.
#include "http/server/response_memory.hpp"

#include <gmock/gmock.h>
#include <unistd.h>

#include <deque>

#include "fuzz/paired_socket.hpp"
#include "http/server/connection.hpp"
#include "http/support/raw_client.hpp"

namespace clusterkit::http::test {
namespace {

constexpr std::size_t kOneResponse = 2 * 1024 * 1024;  // more than a socket takes

Bytes bytesOfSize(std::size_t size) { return std::make_shared<const std::string>(size, 'x'); }

TEST(ResponseRoom, AnAddressGetsHalfAndABodyOfAnySizeFits) {
  ResponseMemory memory;
  const std::vector<Bytes> bodies = {bytesOfSize(1000), bytesOfSize(25), bytesOfSize(25), bytesOfSize(25),
                                     bytesOfSize(1)};
  EXPECT_EQ(memory.take(bodies[0], "a", 100), 1000U);
  EXPECT_TRUE(memory.take(bodies[1], "a", 100));
  EXPECT_FALSE(memory.take(bodies[4], "a", 100));
  EXPECT_TRUE(memory.take(bodies[2], "b", 100));
  EXPECT_TRUE(memory.take(bodies[3], "c", 100));
  EXPECT_FALSE(memory.take(bodies[4], "d", 100));
  EXPECT_EQ(memory.take(bodies[0], "d", 100), 0U) << "it is there already";
  EXPECT_EQ(memory.giveBack(bodies[0]), 0U);
  EXPECT_EQ(memory.giveBack(bodies[0]), 1000U);
  EXPECT_TRUE(memory.take(bodies[4], "a", 100));
}

class LargePieces final : public StreamSource {
 public:
  Next take(OutputQueue& out) override {
    out.write(std::string(kOneResponse, 's'));
    return Next::More;
  }
  void beat(OutputQueue&) override {}
  void finish(OutputQueue&) override {}
};

// A stream sets options that only TCP has.
class SocketWithoutOptions final : public fuzz::PairedSocket {
 public:
  using PairedSocket::PairedSocket;
  void setRawOption(int, int, const void*, poco_socklen_t) override {}
};

// Connections from one address, which has room for two responses. The test moves their time.
class UnreadResponses : public testing::Test, public RequestHandler {
 protected:
  struct Client {
    Client(ConnectionEnvironment& environment, std::uint64_t id)
        : connection(
              id, Poco::Net::StreamSocket(new SocketWithoutOptions(::dup(sockets.second.impl()->sockfd()))),
              environment, {}) {
      sockets.second.setBlocking(false);
    }
    std::string readSome() {
      std::string bytes(static_cast<std::size_t>(sockets.first.available()), '\0');
      if (!bytes.empty()) sockets.first.receiveBytes(bytes.data(), static_cast<int>(bytes.size()));
      return bytes;
    }
    std::pair<Poco::Net::StreamSocket, Poco::Net::StreamSocket> sockets = fuzz::makePairedSockets();
    Connection connection;
  };

  UnreadResponses() {
    options_.responseBytes = 4 * kOneResponse;
    environment_.mailbox->adoptThread();
  }
  std::variant<BodyLimit, Response> admit(const Request&) override { return BodyLimit{0}; }
  Position position() const override { return {}; }
  void handle(const Request& request, Responder& responder) override {
    if (request.path == "/stream") return responder.stream({}, std::make_unique<LargePieces>());
    Response response;
    response.body = request.path == "/shared"
                        ? shared_
                        : bytesOfSize(request.path == "/own" ? kOneResponse : kLargeResponse - 1);
    responder.respond(std::move(response));
  }

  Client& ask(const std::string& requests) {
    Client& client = clients_.emplace_back(environment_, clients_.size() + 1);
    client.sockets.first.sendBytes(requests.data(), static_cast<int>(requests.size()));
    std::string scratch(ConnectionSocket::kRoom, '\0');
    client.connection.onReadable(scratch, now_);
    return client;
  }
  std::string statusOf(const std::string& path) { return ask(get(path)).readSome().substr(9, 3); }
  void pass(Duration time) {
    now_ += time;
    for (Client& client : clients_)
      if (client.connection.deadline() <= now_) client.connection.onDeadline(now_);
  }

  ServerOptions options_;
  HttpStats stats_;
  ServerLoad load_;
  ConnectionEnvironment environment_{options_, *this, stats_, load_, std::make_shared<Mailbox>(-1)};
  const Bytes shared_ = bytesOfSize(kOneResponse);
  MonotonicTime now_{};
  std::deque<Client> clients_;
};

TEST_F(UnreadResponses, AFurtherLargeOneIsRefusedAndSmallAndSharedOnesPass) {
  for (const char* path : {"/own", "/shared", "/shared", "/shared", "/small"})
    EXPECT_EQ(statusOf(path), "200") << path;
  EXPECT_EQ(stats_.responseBytes, 2 * kOneResponse);
  EXPECT_THAT(ask(get("/own")).readSome(),
              testing::AllOf(testing::StartsWith("HTTP/1.1 503"), testing::HasSubstr("Retry-After: 1"),
                             testing::HasSubstr("use up http.max_response_memory")));
  EXPECT_THAT(ask("POST /own HTTP/1.1\r\nHost: test\r\nContent-Length: 0\r\n\r\n").readSome(),
              testing::HasSubstr(R"("outcome":"unknown")"));
  EXPECT_EQ(stats_.refusedResponses, 2U);
  clients_.clear();
  EXPECT_EQ(stats_.responseBytes, 0U);
  EXPECT_EQ(statusOf("/own"), "200");
}

TEST_F(UnreadResponses, AClientThatReadsGetsAnyNumberOfThem) {
  std::string requests;
  for (int n = 0; n < 5; ++n) requests += get("/own");
  Client& client = ask(requests);
  std::size_t read = 0;
  for (std::string some = client.readSome(); !some.empty(); some = client.readSome()) {
    read += some.size();
    client.connection.onWritable(now_);
  }
  EXPECT_GT(read, 5 * kOneResponse);
  EXPECT_EQ(stats_.responseBytes, 0U) << "although the connection is open";
}

TEST_F(UnreadResponses, WhoStallsLosesItsRoomOnlyWhenOthersWantIt) {
  Client& stalled = ask(get("/own"));
  Client& slow = ask(get("/own"));
  for (int look = 0; look < 3; ++look) pass(std::chrono::seconds(2));
  EXPECT_FALSE(stalled.connection.finished());
  EXPECT_EQ(statusOf("/own"), "503");
  slow.readSome();
  pass(std::chrono::seconds(2));
  EXPECT_TRUE(stalled.connection.finished());
  EXPECT_FALSE(slow.connection.finished());
}

TEST_F(UnreadResponses, ASlowReaderGetsAllOfTheResponseThatEndsItsConnection) {
  const std::string request = "GET /own HTTP/1.1\r\nHost: test\r\nConnection: close\r\n\r\n";
  Client& client = ask(request);
  pass(2 * options_.drainTimeout);
  ASSERT_FALSE(client.connection.finished());
  std::size_t read = 0;
  for (std::string some = client.readSome(); !some.empty(); some = client.readSome()) {
    read += some.size();
    client.connection.onWritable(now_);
  }
  EXPECT_GT(read, kOneResponse);
  pass(options_.drainTimeout);
  EXPECT_TRUE(client.connection.finished());

  Client& atAStop = ask(request);
  atAStop.connection.stopSoon(now_);
  pass(options_.drainTimeout);
  EXPECT_TRUE(atAStop.connection.finished());
}

TEST_F(UnreadResponses, AStreamGoesOnWhenItsPieceLeavesAtALookForStalls) {
  options_.streamHeartbeat = std::chrono::hours(1);
  Client& client = ask(get("/stream"));
  for (std::size_t read = 0; read < 2 * kOneResponse;) {
    const std::string some = client.readSome();
    ASSERT_FALSE(some.empty()) << "after " << read << " bytes";
    read += some.size();
    load_.responses.wanted(now_);
    pass(std::chrono::seconds(2));
  }
}

TEST_F(UnreadResponses, ThePiecesOfStreamsCountToo) {
  EXPECT_FALSE(ask(get("/stream")).connection.finished());
  EXPECT_FALSE(ask(get("/stream")).connection.finished());
  EXPECT_EQ(statusOf("/own"), "503");
  EXPECT_TRUE(ask(get("/stream")).connection.finished());
}

}  // namespace
}  // namespace clusterkit::http::test
