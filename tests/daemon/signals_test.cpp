#include "daemon/signals.hpp"

#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/exit_code.hpp"
#include "host/instance/current_plugin.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// In a process of its own: the signals are this test program's, too.
struct SignalsDeathTest : ::testing::Test {
  SignalsDeathTest() { GTEST_FLAG_SET(death_test_style, "threadsafe"); }
};

TEST_F(SignalsDeathTest, ComeInTheirOrderAndAnEndInTimeIsAnEnd) {
  EXPECT_EXIT(
      {
        {
          Signals signals;
          kill(getpid(), SIGHUP);
          if (signals.next() != SIGHUP) _exit(10);
          signals.fail();
          if (signals.next() != Signals::kFailed) _exit(11);
        }
        _exit(0);
      },
      ::testing::ExitedWithCode(0), "");
}

TEST_F(SignalsDeathTest, AnEndIsForcedOnAPluginThatDoesNotReturnAndNamesIt) {
  EXPECT_EXIT(
      {
        Signals signals(50ms);
        signals.started();
        const OnPluginStack onStack("sink audit", "create");
        kill(getpid(), SIGTERM);
        for (;;) pause();
      },
      ::testing::ExitedWithCode(kExitPlugin), "ended by force.*\n.*plugin sink audit was in create");
}

TEST_F(SignalsDeathTest, AStartThatIsCutShortIsNoFailure) {
  EXPECT_EXIT(
      {
        Signals signals(50ms);
        kill(getpid(), SIGTERM);
        for (;;) pause();
      },
      ::testing::ExitedWithCode(0), "the start takes too long");
}

TEST_F(SignalsDeathTest, HowAChildEndedIsKnownAlsoUnderAParentThatIgnoresIt) {
  EXPECT_EXIT(
      {
        signal(SIGCHLD, SIG_IGN);
        const Signals signals;
        const pid_t child = fork();
        if (child == 0) _exit(7);
        int status = 0;
        _exit(waitpid(child, &status, 0) == child ? WEXITSTATUS(status) : 1);
      },
      ::testing::ExitedWithCode(7), "");
}

}  // namespace
}  // namespace clusterkit
