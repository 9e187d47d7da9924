// Servers at names, at both families, and at addresses that are not there.
#include "net/listening.hpp"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <system_error>

#include "net/connecting.hpp"
#include "net/lookup.hpp"
#include "net/server_sockets.hpp"
#include "support/name_service.hpp"

namespace clusterkit::net {
namespace {

using namespace std::chrono_literals;

bool takes(const std::string& host, std::uint16_t port) {
  try {
    Connecting(lookUp({host, port}), 5s).next([] {});
    return true;
  } catch (const ConnectError&) {
    return false;
  }
}

int errorOf(const Address& address) {
  try {
    listenOn(address, 1);
    return 0;
  } catch (const std::system_error& error) {
    return error.code().value();
  }
}

TEST(Listening, TakesClientsAtAllAddressesOfANameAtOnePort) {
  test::setAddresses("two.example", {"127.0.0.2", "127.0.0.3"});
  const Listening two = listenOn({"two.example", 0}, 8);
  EXPECT_EQ(two.sockets.size(), 2U);
  EXPECT_TRUE(takes("127.0.0.2", two.port));
  EXPECT_TRUE(takes("127.0.0.3", two.port));
  EXPECT_FALSE(takes("127.0.0.1", two.port));
}

TEST(Listening, KeepsPocosSocketsNonBlockingAndFromChildProcesses) {
  Poco::Net::ServerSocket listener = serverSockets({"127.0.0.1", 0}, 8).front();
  const bool accepted = listener.acceptConnection().impl()->initialized();
  EXPECT_EQ(errno, EAGAIN);
  EXPECT_FALSE(accepted);

  const Poco::Net::StreamSocket client(listener.address());
  ASSERT_TRUE(listener.poll(Poco::Timespan(60, 0), Poco::Net::Socket::SELECT_READ));
  const Poco::Net::StreamSocket served = listener.acceptConnection();
  for (const int descriptor : {listener.impl()->sockfd(), served.impl()->sockfd()}) {
    EXPECT_EQ(::fcntl(descriptor, F_GETFD), FD_CLOEXEC);
    EXPECT_NE(::fcntl(descriptor, F_GETFL) & O_NONBLOCK, 0);
  }
}

TEST(Listening, TakesIpv4ClientsAtTheIpv6Wildcard) {
  const Listening all = listenOn({"::", 0}, 8);
  EXPECT_TRUE(takes("::1", all.port));
  EXPECT_TRUE(takes("127.0.0.1", all.port));
}

TEST(Listening, PassesOverAnAddressThatThisMachineDoesNotHave) {
  test::setAddresses("half.example", {"2001:db8::1", "127.0.0.2"});  // as "::1 localhost" without IPv6
  const Listening half = listenOn({"half.example", 0}, 8);
  EXPECT_TRUE(takes("127.0.0.2", half.port));
  EXPECT_EQ(errorOf({"2001:db8::1", 0}), EADDRNOTAVAIL);
}

TEST(Listening, IsRefusedWhenAProgramHasThePortAtOneOfTheAddresses) {
  const Listening other = listenOn({"127.0.0.3", 0}, 1);
  test::setAddresses("taken.example", {"127.0.0.2", "127.0.0.3"});
  EXPECT_EQ(errorOf({"taken.example", other.port}), EADDRINUSE);
}

TEST(Listening, NamesTheHostThatHasNoAddress) {
  try {
    listenOn({"no-such-host.invalid", 0}, 1);
    FAIL() << "it listens";
  } catch (const LookupError& error) {
    EXPECT_THAT(error.what(), testing::HasSubstr("no-such-host.invalid"));
  }
}

}  // namespace
}  // namespace clusterkit::net
