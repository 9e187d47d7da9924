// What a unit with Type=notify hears, and what becomes of a socket that nobody has.
#include "daemon/systemd_notify.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runtime/line_log.hpp"
#include "support/notify_socket.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;

class ServiceManagerTest : public testing::Test {
 protected:
  ~ServiceManagerTest() override {
    for (const char* name : {"NOTIFY_SOCKET", "WATCHDOG_USEC", "WATCHDOG_PID"}) unsetenv(name);
  }

  test::NotifySocket socket_;
  NoLog log_;
};

TEST_F(ServiceManagerTest, HearsOfStartReloadAndStop) {
  setenv("NOTIFY_SOCKET", socket_.path().c_str(), 1);
  SystemdNotifier manager(log_);
  manager.ready();
  manager.reloading();
  manager.ready();
  manager.stopping(15s);
  EXPECT_THAT(socket_.messages(), ElementsAre("READY=1", StartsWith("RELOADING=1\nMONOTONIC_USEC="),
                                              "READY=1", "STOPPING=1\nEXTEND_TIMEOUT_USEC=15000000"));
}

TEST_F(ServiceManagerTest, AStatusStaysOneLine) {
  setenv("NOTIFY_SOCKET", socket_.path().c_str(), 1);
  SystemdNotifier(log_).alive("waits for\nSTOPPING=1");
  EXPECT_THAT(socket_.messages(), ElementsAre("WATCHDOG=1\nSTATUS=waits for STOPPING=1"));
}

TEST_F(ServiceManagerTest, ChildrenDoNotInheritIt) {
  setenv("NOTIFY_SOCKET", socket_.path().c_str(), 1);
  setenv("WATCHDOG_USEC", "30000000", 1);
  const SystemdNotifier manager(log_);
  EXPECT_EQ(getenv("NOTIFY_SOCKET"), nullptr);
  EXPECT_EQ(getenv("WATCHDOG_USEC"), nullptr);
  EXPECT_EQ(manager.watchdog(), 30s);
}

TEST_F(ServiceManagerTest, TheWatchdogOfAnotherProcessIsNotOurs) {
  setenv("NOTIFY_SOCKET", socket_.path().c_str(), 1);
  setenv("WATCHDOG_USEC", "30000000", 1);
  setenv("WATCHDOG_PID", "1", 1);
  EXPECT_EQ(SystemdNotifier(log_).watchdog(), std::nullopt);
}

TEST_F(ServiceManagerTest, WithoutOneNothingIsSaid) {
  SystemdNotifier manager(log_);
  EXPECT_FALSE(manager.listens());
  manager.ready();
  EXPECT_THAT(socket_.messages(), IsEmpty());
}

TEST_F(ServiceManagerTest, ASocketThatIsNotThereIsLogged) {
  const test::TempDir directory;
  const std::string file = (directory.path() / "log").string();
  LineLog log({.file = file});
  setenv("NOTIFY_SOCKET", "/nowhere/notify", 1);
  SystemdNotifier(log).ready();
  log.flush();
  EXPECT_THAT(test::readFile(file),
              HasSubstr("service_manager_unreachable notify_socket=/nowhere/notify reason=\"No such file"));
}

}  // namespace
}  // namespace clusterkit
