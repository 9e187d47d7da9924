// The daemon under a service manager: what a unit with Type=notify hears of a node that finds no cluster.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "e2e/support/test_cluster.hpp"
#include "support/notify_socket.hpp"

namespace clusterkit::test {
namespace {

class Service : public testing::Test {
 protected:
  // Whether this has been said since the last message that was waited for.
  bool hears(const std::string& text) {
    return eventually([&] {
      for (std::string& message : socket_.messages()) heard_.push_back(std::move(message));
      while (!heard_.empty()) {
        const bool found = heard_.front().find(text) != std::string::npos;
        heard_.erase(heard_.begin());
        if (found) return true;
      }
      return false;
    });
  }

  NotifySocket socket_;
  std::vector<std::string> heard_;
  TestCluster cluster_;
};

TEST_F(Service, IsReadyWhenTheApiRespondsAndSaysWhatTheNodeWaitsFor) {
  TestNode& node = cluster_.add({{"cluster.seeds", "127.0.0.1:" + std::to_string(freePort())}});
  node.setEnvironment({{"NOTIFY_SOCKET", socket_.path()}});
  node.start();
  ASSERT_TRUE(hears("READY=1"));
  EXPECT_EQ(node.get("/ready").status, 503);
  EXPECT_TRUE(hears("STATUS=not ready: this node is not yet part of a cluster: "));

  node.process().signal(SIGHUP);
  EXPECT_TRUE(hears("RELOADING=1"));
  EXPECT_TRUE(hears("READY=1"));

  EXPECT_EQ(node.stop(), 0);
  EXPECT_TRUE(hears("STOPPING=1"));
}

TEST_F(Service, TheWatchdogHearsANodeThatServes) {
  TestNode& node = cluster_.add();
  node.setEnvironment({{"NOTIFY_SOCKET", socket_.path()}, {"WATCHDOG_USEC", "2000000"}});
  node.start();
  EXPECT_TRUE(hears("STATUS=ready"));
  EXPECT_TRUE(hears("WATCHDOG=1\nSTATUS=ready"));
}

}  // namespace
}  // namespace clusterkit::test
