// `clusterkit wait` ends when the node serves, or says why it does not.
#include <gmock/gmock.h>

#include <future>

#include "cli/command_fixture.hpp"

namespace clusterkit::cli {
namespace {

using testing::HasSubstr;

using WaitCommand = test::CommandTest;

TEST_F(WaitCommand, EndsWhenTheNodeIsReady) {
  const Membership membership = *cluster_.membership();
  cluster_.setMembership({});
  auto waiting = std::async(std::launch::async, [this] { return run("wait", {}); });
  cluster_.setMembership(membership);
  EXPECT_EQ(waiting.get(), address_ + " is ready\n");
  EXPECT_THAT(run("wait", {}, Output::Json), HasSubstr(R"({"ready":true,)"));
}

TEST_F(WaitCommand, SaysWhyTheNodeIsNotReadyInTime) {
  cluster_.setMembership({});
  EXPECT_EQ(refusalOf<RequestRefused>("wait", {"1ms"}),
            address_ + " is not ready after 1ms: no leader is known");
  server_.stop();
  EXPECT_THAT(refusalOf<RequestRefused>("wait", {"0s"}), HasSubstr(" is not ready: "));
}

TEST_F(WaitCommand, TakesNothingButATime) {
  EXPECT_EQ(refusalOf<UsageError>("wait", {"node-3"}), "wait 'node-3': expected a time such as 30s or 2m");
}

}  // namespace
}  // namespace clusterkit::cli
