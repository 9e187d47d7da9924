// Whose turn it is when a round has time for one step of a handshake.
#include "poller.hpp"

#include <gtest/gtest.h>
#include <sys/eventfd.h>

#include <chrono>
#include <list>
#include <string>

#include "contract/support/fake_host.hpp"

namespace clusterkit::tls_transport {
namespace {

class TlsPoller : public testing::Test {
 protected:
  // It is ready for so many steps, and each one uses up the time of a round.
  Poller::Watch& socket(char name, unsigned steps) {
    const int descriptor = descriptors_.emplace_back(::eventfd(steps, EFD_SEMAPHORE | EFD_CLOEXEC)).get();
    return watches_.emplace_back(poller_, descriptor, [this, name, descriptor] {
      eventfd_t one = 0;
      ASSERT_EQ(::eventfd_read(descriptor, &one), 0);
      served_ += name;
      host_.skip(std::chrono::milliseconds(2));
    });
  }
  // The names in the order of their steps, with a dot after each round.
  std::string rounds(int count) {
    served_.clear();
    while (count-- > 0) host_.runDue();
    return served_;
  }

  contract::FakeHost host_;
  std::string served_;
  Poller poller_{Host(host_.table()), [this] { served_ += '.'; }};
  std::list<OwnedDescriptor> descriptors_;
  std::list<Poller::Watch> watches_;
};

TEST_F(TlsPoller, EndsAHandshakeBeforeItBeginsTheNewestOfThoseThatWait) {
  socket('a', 2);
  socket('b', 2);
  EXPECT_EQ(rounds(1), "b.");
  socket('c', 2);
  EXPECT_EQ(rounds(5), "b.c.c.a.a.");
}

TEST_F(TlsPoller, ServesEstablishedConnectionsInEveryRound) {
  socket('E', 2).establish();
  socket('a', 1);
  socket('b', 1);
  EXPECT_EQ(rounds(2), "Eb.Ea.");
}

}  // namespace
}  // namespace clusterkit::tls_transport
