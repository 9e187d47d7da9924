// Hosts with several addresses, of which some are dead.
#include "net/connecting.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cancellation.hpp"
#include "net/listening.hpp"
#include "net/lookup.hpp"
#include "support/eventually.hpp"
#include "support/full_listener.hpp"

namespace clusterkit::net {
namespace {

using namespace std::chrono_literals;
using test::FullListener;
using Clock = std::chrono::steady_clock;

SocketAddress at(const std::string& host, std::uint16_t port) { return lookUp({host, port}).front(); }

std::string peerOf(const Socket& socket) {
  sockaddr_storage peer{};
  socklen_t size = sizeof peer;
  ::getpeername(socket.descriptor(), reinterpret_cast<sockaddr*>(&peer), &size);
  return SocketAddress(reinterpret_cast<const sockaddr*>(&peer), size).host();
}

TEST(ConnectingOrder, HasTheFamiliesByTurnsAndBeginsWithThePreferredOne) {
  std::vector<std::string> hosts;
  for (const SocketAddress& address :
       byTurns({at("::1", 1), at("::2", 1), at("::3", 1), at("10.0.0.1", 1), at("10.0.0.2", 1)}))
    hosts.push_back(address.host());
  EXPECT_THAT(hosts, testing::ElementsAre("::1", "10.0.0.1", "::2", "10.0.0.2", "::3"));
  EXPECT_TRUE(byTurns({}).empty());
}

TEST(Connecting, GoesOnAtOnceWhenAnAddressRefuses) {
  // A busy machine slows some runs, while waiting for a refused address would slow all of them.
  EXPECT_TRUE(test::eventually([] {
    const Listening live = listenOn({"127.0.0.1", 0}, 1);
    const auto start = Clock::now();
    Connecting connecting(
        {at("127.0.0.2", live.port), at("127.0.0.3", live.port), at("127.0.0.1", live.port)}, 5s);
    EXPECT_EQ(peerOf(connecting.next(kPatient)), "127.0.0.1");
    return Clock::now() - start < 200ms;
  }));
}

TEST(Connecting, DoesNotWaitForASilentAddressUntilItsTimeIsUp) {
  const Listening live = listenOn({"127.0.0.1", 0}, 1);
  const FullListener silent("127.0.0.2", live.port);
  const auto start = Clock::now();
  Connecting connecting({at("127.0.0.2", live.port), at("127.0.0.1", live.port)}, 30s);
  EXPECT_EQ(peerOf(connecting.next(kPatient)), "127.0.0.1");
  EXPECT_LT(Clock::now() - start, 5s);
}

TEST(Connecting, GivesTheNextAddressWhenTheFirstOneIsOfNoUse) {
  const Listening first = listenOn({"127.0.0.1", 0}, 1);
  const Listening second = listenOn({"127.0.0.2", first.port}, 1);
  Connecting connecting({at("127.0.0.1", first.port), at("127.0.0.2", first.port)}, 5s);
  EXPECT_EQ(peerOf(connecting.next(kPatient)), "127.0.0.1");
  EXPECT_EQ(peerOf(connecting.next(kPatient)), "127.0.0.2");
  EXPECT_THROW(connecting.next(kPatient), ConnectError);
}

TEST(Connecting, SaysWhyNoAddressTookAConnection) {
  const FullListener silent;
  try {
    Connecting({at("127.0.0.1", silent.port())}, 50ms).next(kPatient);
    FAIL() << "it connected";
  } catch (const ConnectError& error) {
    EXPECT_EQ(error.error(), ETIMEDOUT);
    EXPECT_THAT(error.what(), testing::HasSubstr("127.0.0.1:" + std::to_string(silent.port())));
  }
}

TEST(Connecting, EndsWhenCancelled) {
  const FullListener silent;
  int asked = 0;
  const Cancellation short_ = [&asked] {
    if (++asked == 3) throw std::runtime_error("enough");
  };
  Connecting connecting({at("127.0.0.1", silent.port())}, 30s);
  EXPECT_THROW(connecting.next(short_), std::runtime_error);
}

}  // namespace
}  // namespace clusterkit::net
