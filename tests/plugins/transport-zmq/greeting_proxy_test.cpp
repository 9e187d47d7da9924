// The proxy between plain sockets: the test is the client and both ROUTERs, and its clock stands still.
#include "security/greeting_proxy.hpp"

#include <gtest/gtest.h>
#include <sys/resource.h>

#include <functional>

#include "support/loopback.hpp"

namespace clusterkit::zmq {
namespace {

constexpr std::uint64_t ms = 1'000'000;
const std::string plainGreeting =
    std::string(greetingStart) + std::string("\0NULL", 5) + std::string(48, '\0');

class ProxyOfGreetings : public testing::Test {
 protected:
  struct Ends {
    net::Socket client, router;
  };

  net::Socket connect() const {
    net::Socket client(AF_INET);
    const sockaddr_in address = test::loopback(port);
    ::connect(client.descriptor(), reinterpret_cast<const sockaddr*>(&address), sizeof address);
    return client;
  }
  static std::size_t send(const net::Socket& socket, std::string_view bytes) {
    const ssize_t sent = ::send(socket.descriptor(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
    return sent < 0 ? 0 : static_cast<std::size_t>(sent);
  }
  static std::string receive(const net::Socket& socket) {
    std::string bytes(1 << 20, '\0');
    const ssize_t got = ::recv(socket.descriptor(), bytes.data(), bytes.size(), 0);
    bytes.resize(got < 0 ? 0 : static_cast<std::size_t>(got));
    return bytes;
  }
  // The kernel hands bytes on at once, but may take a moment for those of TCP.
  bool serviced(const std::function<bool()>& done) {
    for (int turn = 0; turn < 1'000'000; ++turn) {
      proxy.service(now);
      if (done()) return true;
    }
    return false;
  }
  // A client that has said which ROUTER it wants, and that ROUTER's end.
  Ends connected() {
    net::Socket client = connect();
    std::string said;
    EXPECT_TRUE(serviced([&] { return (said += receive(client)).size() >= greetingStart.size(); }));
    EXPECT_EQ(said, greetingStart);
    send(client, plainGreeting);
    std::optional<net::Socket> router;
    EXPECT_TRUE(serviced([&] { return (router = net::acceptFrom(plain.socket)).has_value(); }));
    return {std::move(client), std::move(router.value())};
  }

  LocalListening plain = listenLocally(8), curve = listenLocally(8);
  net::Listening listening = net::listenOn({"127.0.0.1", 0}, 8);
  const std::uint16_t port = listening.port;
  std::uint64_t now = 1;
  GreetingProxy proxy{std::move(listening.sockets), {plain.address, curve.address}};
};

TEST_F(ProxyOfGreetings, PassesEverythingOnButTheFirstBytesThatTheRouterRepeats) {
  const Ends ends = connected();
  std::string asked;
  EXPECT_TRUE(serviced([&] { return (asked += receive(ends.router)).size() >= plainGreeting.size(); }));
  EXPECT_EQ(asked, plainGreeting);
  send(ends.router, plainGreeting.substr(0, 5));
  send(ends.router, plainGreeting.substr(5) + "and more");
  const std::string wanted = plainGreeting.substr(greetingStart.size()) + "and more";
  std::string answered;
  EXPECT_TRUE(serviced([&] { return (answered += receive(ends.client)).size() >= wanted.size(); }));
  EXPECT_EQ(answered, wanted);
}

TEST_F(ProxyOfGreetings, HoldsLittleForASideThatDoesNotRead) {
  const Ends ends = connected();
  const std::string piece(100'000, 'x');
  std::size_t sent = plainGreeting.size(), idle = 0;
  while (idle < 1000 && sent < (64u << 20)) {  // until nothing more is taken
    const std::size_t taken = send(ends.client, piece);
    idle = taken == 0 ? idle + 1 : 0;
    sent += taken;
    proxy.service(now);
  }
  EXPECT_LT(sent, 64u << 20);
  std::size_t arrived = 0;
  EXPECT_TRUE(serviced([&] { return (arrived += receive(ends.router).size()) >= sent; }));
  EXPECT_EQ(arrived, sent);
}

TEST_F(ProxyOfGreetings, EndsBothSidesWhenOneEnds) {
  Ends ends = connected();
  send(ends.router, std::string(greetingStart) + "last words");
  { const net::Socket ended = std::move(ends.router); }
  std::string heard;
  char byte = 0;
  EXPECT_TRUE(serviced([&] {
    heard += receive(ends.client);
    return heard == "last words" && ::recv(ends.client.descriptor(), &byte, 1, 0) == 0;
  })) << heard;
}

TEST_F(ProxyOfGreetings, WaitsWhenTheProcessHasNoDescriptorLeft) {
  const net::Socket client = connect();
  rlimit before{};
  ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &before), 0);
  rlimit none = before;
  none.rlim_cur = 0;
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &none), 0);
  const bool paused = serviced([&] { return proxy.deadline() == now + 100 * ms; });
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &before), 0);
  EXPECT_TRUE(paused);
  EXPECT_EQ(receive(client), "");
  now += 100 * ms;
  EXPECT_TRUE(serviced([&] { return receive(client) == greetingStart; }));
}

TEST_F(ProxyOfGreetings, EndsWhoDoesNotGreetInTime) {
  const net::Socket client = connect();
  ASSERT_TRUE(serviced([&] { return receive(client) == greetingStart; }));
  EXPECT_EQ(proxy.deadline(), now + 2000 * ms);
  now += 2000 * ms;
  char byte = 0;
  EXPECT_TRUE(serviced([&] { return ::recv(client.descriptor(), &byte, 1, 0) == 0; }));
}

}  // namespace
}  // namespace clusterkit::zmq
