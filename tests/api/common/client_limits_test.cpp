// Who fails to log in too often, or writes more than is allowed, has to wait; others do not.
#include "api/common/client_limits.hpp"

#include <gtest/gtest.h>

#include "http/common/errors.hpp"

namespace clusterkit::http {
namespace {

using namespace std::chrono_literals;

constexpr MonotonicTime kStart{1h};

TEST(RateLimit, CountsEachClientInATimeThatBeginsWithItsFirst) {
  RateLimit limit(2, 1min);
  limit.count("a", kStart);
  EXPECT_FALSE(limit.fullUntil("a", kStart));
  limit.count("a", kStart + 50s);
  EXPECT_EQ(limit.fullUntil("a", kStart + 50s), kStart + 1min);
  EXPECT_FALSE(limit.fullUntil("b", kStart + 50s));
  EXPECT_FALSE(limit.fullUntil("a", kStart + 1min));
  limit.count("a", kStart + 1min);
  EXPECT_FALSE(limit.fullUntil("a", kStart + 1min)) << "a new time has begun";
}

TEST(RateLimit, ForgetsWhoseTimeIsOverAndKeepsNoMoreThanItMay) {
  RateLimit limit(1, 1min, 100);
  for (int i = 0; i < 1000; ++i) limit.count("client " + std::to_string(i), kStart + i * 1ms);
  EXPECT_EQ(limit.clients(), 100U);
  EXPECT_TRUE(limit.fullUntil("client 999", kStart + 2s));
  limit.count("late", kStart + 5min);
  EXPECT_EQ(limit.clients(), 1U);
}

class ClientLimitsStory : public testing::Test {
 protected:
  // The seconds to wait; 0: the client may go on.
  static std::int64_t waitFor(const std::function<void()>& request) {
    try {
      request();
      return 0;
    } catch (const RequestError& refused) {
      EXPECT_EQ(refused.error().code, ErrorCode::tooManyRequests);
      const std::int64_t seconds = refused.error().retryAfter.count();
      const std::string& message = refused.error().message;
      EXPECT_EQ(message.contains("logins"), message.ends_with("wait " + std::to_string(seconds) + " s"));
      return seconds;
    }
  }

  std::vector<std::string> refusals_;
  MonotonicTime now_ = kStart;
  ClientLimits limits_{[this](const std::string& client, std::string_view what) {
                         refusals_.push_back(client + " " + std::string(what));
                       },
                       [this] { return now_; }};
};

TEST_F(ClientLimitsStory, TenFailedLoginsAMinuteAndOthersOfTheSameAddressGoOn) {
  const auto login = [&](const std::string& client, std::string_view token) {
    return waitFor([&] { limits_.checkLogin(client, token, "right"); });
  };
  for (std::uint64_t i = 0; i < ClientLimits::kFailedLogins; ++i) {
    EXPECT_EQ(login("10.0.0.1", "deploy"), 0);
    limits_.loginFailed("10.0.0.1", "deploy", "guess " + std::to_string(i));
  }
  now_ += 20s;
  for (int i = 0; i < 3; ++i) EXPECT_EQ(login("10.0.0.1", "deploy"), 40);
  EXPECT_EQ(login("10.0.0.1", "root"), 0) << "another token behind the same address";
  EXPECT_EQ(login("10.0.0.2", "deploy"), 0);
  EXPECT_EQ(refusals_, std::vector<std::string>{"10.0.0.1 logins"});
  EXPECT_EQ(limits_.failedLogins(), 10U);
  EXPECT_EQ(limits_.refusedLogins(), 3U);
  now_ += 40s;
  EXPECT_EQ(login("10.0.0.1", "deploy"), 0);
}

TEST_F(ClientLimitsStory, AReplacedSecretLocksOutOnlyItself) {
  for (std::uint64_t i = 0; i < ClientLimits::kFailedLogins; ++i)
    limits_.loginFailed("10.0.0.1", "deploy", "old");
  EXPECT_EQ(waitFor([&] { limits_.checkLogin("10.0.0.1", "deploy", "old"); }), 60);
  EXPECT_EQ(waitFor([&] { limits_.checkLogin("10.0.0.1", "deploy", "new"); }), 0);
}

TEST_F(ClientLimitsStory, ABusyWriterLeavesTheAllowanceOfJoins) {
  limits_.setMaxWritesPerSecond(1);
  limits_.countWrite("10.0.0.1");
  EXPECT_EQ(waitFor([&] { limits_.countJoin("10.0.0.1"); }), 0);
  EXPECT_EQ(waitFor([&] { limits_.countJoin("10.0.0.1"); }), 1);
}

TEST_F(ClientLimitsStory, WritesHaveNoLimitUntilOneIsSet) {
  const auto write = [&](const std::string& client) { return waitFor([&] { limits_.countWrite(client); }); };
  for (int i = 0; i < 100; ++i) EXPECT_EQ(write("10.0.0.1"), 0);
  limits_.setMaxWritesPerSecond(2);
  EXPECT_EQ(write("10.0.0.1") + write("10.0.0.1"), 0);
  EXPECT_EQ(write("10.0.0.1"), 1);
  EXPECT_EQ(write("10.0.0.2"), 0);
  now_ += 1s;
  EXPECT_EQ(write("10.0.0.1"), 0);
  EXPECT_EQ(limits_.refusedWrites(), 1U);
  limits_.setMaxWritesPerSecond(0);
  EXPECT_EQ(write("10.0.0.1"), 0);
}

}  // namespace
}  // namespace clusterkit::http
