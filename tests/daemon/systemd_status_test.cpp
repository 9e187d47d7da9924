// The watchdog of the service manager ends a node whose loop hangs, and no other.
#include "daemon/systemd_status.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runtime/line_log.hpp"
#include "support/notify_socket.hpp"
#include "support/simulated_loop.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using testing::Each;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

class SystemdStatus : public testing::Test {
 protected:
  SystemdStatus() {
    setenv("NOTIFY_SOCKET", socket_.path().c_str(), 1);
    setenv("WATCHDOG_USEC", "30000000", 1);
  }

  test::NotifySocket socket_;
  NoLog log_;
  Scheduler scheduler_{1};
  SimulatedLoop loop_{scheduler_};
  std::string status_ = "ready";
};

TEST_F(SystemdStatus, ALoopThatTurnsIsHeardOfTwiceInTheWatchdogsTime) {
  SystemdNotifier manager(log_);
  reportFrom(loop_, manager, [this] { return status_; });
  for (int i = 0; i < 10; ++i) {
    scheduler_.runFor(15s);
    EXPECT_THAT(socket_.messages(),
                AllOf(Not(IsEmpty()), SizeIs(testing::Le(3)), Each("WATCHDOG=1\nSTATUS=ready")));
  }
}

TEST_F(SystemdStatus, ALoopThatHangsFallsSilent) {
  SystemdNotifier manager(log_);
  reportFrom(loop_, manager, [this] { return status_; });
  scheduler_.runFor(1s);
  socket_.messages();
  loop_.freezeFor(1min);
  scheduler_.runFor(59s);
  EXPECT_THAT(socket_.messages(), IsEmpty());
}

TEST_F(SystemdStatus, SendsANewStatusAtOnce) {
  unsetenv("WATCHDOG_USEC");
  SystemdNotifier manager(log_);
  reportFrom(loop_, manager, [this] { return status_; });
  scheduler_.runFor(1min);
  status_ = "not ready: no leader is known";
  scheduler_.runFor(2s);
  EXPECT_THAT(socket_.messages(),
              ElementsAre("WATCHDOG=1\nSTATUS=ready", "WATCHDOG=1\nSTATUS=not ready: no leader is known"));
}

}  // namespace
}  // namespace clusterkit
