// Name lookups that take long hold nobody.
#include "net/resolver.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <pthread.h>
#include <resolv.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <future>
#include <thread>

#include "cancellation.hpp"
#include "support/eventually.hpp"

namespace clusterkit::net {
namespace {

using namespace std::chrono_literals;

struct GivenUp : std::runtime_error {
  GivenUp() : runtime_error("given up") {}
};
const Cancellation kNone = [] { throw GivenUp(); };

// A name service that answers when it is told to.
class SlowNames : public testing::Test {
 protected:
  ~SlowNames() override { release(); }
  void release() {
    if (!std::exchange(released_, true)) response_.set_value(lookUp({"192.0.2.1", 0}));
  }

  std::promise<std::vector<SocketAddress>> response_;
  bool released_ = false;
  std::shared_ptr<std::atomic<int>> lookups_ = std::make_shared<std::atomic<int>>(0);
  Resolver resolver_{[answered = response_.get_future().share(), lookups = lookups_](const Address&) {
    ++*lookups;
    return answered.get();
  }};
};

TEST_F(SlowNames, HoldNobodyWhoGivesUp) {
  EXPECT_THROW(resolver_.resolve({"slow.example", 80}, kNone), GivenUp);
  EXPECT_EQ(resolver_.resolve({"127.0.0.1", 80}, kNone).front().host(), "127.0.0.1") << "this is no name";
}

TEST_F(SlowNames, AreAskedOnceForAllWhoWaitAndAnewForThoseAfterwards) {
  auto waiting = std::async(std::launch::async, [&] {
    return resolver_.resolve({"slow.example", 80}, kPatient).front();
  });
  ASSERT_TRUE(test::eventually([&] { return *lookups_ == 1; }));
  EXPECT_THROW(resolver_.resolve({"slow.example", 443}, kNone), GivenUp);
  release();
  EXPECT_EQ(toString(waiting.get()), "192.0.2.1:80");
  EXPECT_EQ(*lookups_, 1);
  EXPECT_EQ(toString(resolver_.resolve({"slow.example", 443}, kPatient).front()), "192.0.2.1:443");
  EXPECT_EQ(*lookups_, 2);
}

bool holdsInAForkedChild(const std::function<bool()>& condition) {
  const pid_t child = ::fork();
  if (child == 0) ::_exit(condition() ? 0 : 1);
  int status = -1;
  return ::waitpid(child, &status, 0) == child && status == 0;
}

TEST_F(SlowNames, DoNotBlockAForkForever) {
  EXPECT_THROW(resolver_.resolve({"slow.example", 80}, kNone), GivenUp);
  ASSERT_TRUE(test::eventually([&] { return *lookups_ == 1; }));
  EXPECT_TRUE(holdsInAForkedChild([] { return true; }));
}

TEST(Names, AreNotBeingLookedUpAtTheMomentOfAFork) {
  std::atomic<bool> holdsLibcLock = false;
  Resolver resolver([&](const Address&) {
    holdsLibcLock = true;
    std::this_thread::sleep_for(2ms);  // This stands for the work of getaddrinfo.
    holdsLibcLock = false;
    return lookUp({"192.0.2.1", 0});
  });
  const std::jthread busy([&](const std::stop_token& stop) {
    while (!stop.stop_requested()) resolver.resolve({"node.example", 80}, kPatient);
  });
  for (int round = 0; round < 10; ++round) {
    ASSERT_TRUE(test::eventually([&] { return holdsLibcLock.load(); }));
    EXPECT_TRUE(holdsInAForkedChild([&] { return !holdsLibcLock; }));
  }
}

TEST(Names, LeaveLibcNothingToLockWhenTheirThreadExits) {
  struct AtThreadExit {
    std::promise<int> nameServers;
    ~AtThreadExit() { nameServers.set_value(_res.nscount); }
  };
  std::future<int> atExit;
  Resolver resolver([&](const Address&) {
    thread_local AtThreadExit observer;
    atExit = observer.nameServers.get_future();
    EXPECT_EQ(::res_init(), 0);
    return lookUp({"192.0.2.1", 0});
  });
  resolver.resolve({"node.example", 80}, kPatient);
  EXPECT_EQ(atExit.get(), 0);
}

TEST(Names, AreNotLookedUpWhenTheSystemHasNoThreadLeft) {
  pthread_attr_t usual, tooLarge;
  ASSERT_EQ(pthread_getattr_default_np(&usual), 0);
  ASSERT_EQ(pthread_getattr_default_np(&tooLarge), 0);
  ASSERT_EQ(pthread_attr_setstacksize(&tooLarge, std::size_t{1} << 46), 0);
  ASSERT_EQ(pthread_setattr_default_np(&tooLarge), 0);
  Resolver resolver([](const Address&) { return lookUp({"192.0.2.1", 0}); });
  EXPECT_THROW(resolver.resolve({"node.example", 80}, kPatient), LookupError);
  EXPECT_EQ(pthread_setattr_default_np(&usual), 0);
}

TEST(Names, ThatLeadNowhereAreNamed) {
  Resolver none([](const Address&) { return std::vector<SocketAddress>(); });
  try {
    none.resolve({"empty.example", 80}, kPatient);
    FAIL() << "it has an address";
  } catch (const LookupError& error) {
    EXPECT_THAT(error.what(), testing::HasSubstr("empty.example"));
  }
}

}  // namespace
}  // namespace clusterkit::net
