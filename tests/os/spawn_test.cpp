// A started program gets what it is given and nothing else, and ends with its children.
#include "os/spawn.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <sys/wait.h>

#include "os/exit_status.hpp"
#include "os/pipe.hpp"

namespace clusterkit {
namespace {

class Spawned : public testing::Test {
 protected:
  void start(const std::string& script) {
    const SpawnPlan plan(
        {"/bin/sh", {"-c", script}, {"GIVEN=yes"}, {SpawnPlan::kNoInput, output_.write.get()}, "/dev"});
    ASSERT_EQ(plan.spawn(process_), 0);
    output_.write.close();
  }
  // Reads until `last` has arrived, or no process has the pipe open any more.
  std::string readUntil(char last) const {
    std::string text;
    for (char c = 0; ::read(output_.read.get(), &c, 1) == 1 && c != last;) text += c;
    return text;
  }
  std::string howItEnds() const {
    const OwnedDescriptor ended = openPidfd(process_);
    pollfd readable{ended.get(), POLLIN, 0};
    EXPECT_EQ(::poll(&readable, 1, 30'000), 1);
    siginfo_t info{};
    EXPECT_EQ(::waitid(P_PID, static_cast<id_t>(process_), &info, WEXITED | WNOHANG), 0);
    return describe(statusOf(info));
  }

  Pipe output_ = makePipe();
  pid_t process_ = 0;
};

TEST_F(Spawned, ProgramInheritsNoVariableAndNoDescriptor) {
  const OwnedDescriptor inheritable(::fcntl(output_.read.get(), F_DUPFD, 20));
  start("read line; test -e /dev/fd/" + std::to_string(inheritable.get()) +
        " && echo leaked; echo $GIVEN $HOME $PWD; exit 3");
  EXPECT_EQ(readUntil('\0'), "yes /dev\n");
  EXPECT_EQ(howItEnds(), "exit code 3");
}

TEST_F(Spawned, SignalReachesTheChildrenOfTheProgram) {
  start("/bin/sleep 1000 & echo started; wait");
  ASSERT_EQ(readUntil('\n'), "started");
  signalGroup(process_, SIGKILL);
  EXPECT_EQ(readUntil('\0'), "") << "the pipe ends when the child has ended, too";
  EXPECT_EQ(howItEnds(), "killed by signal 9");
}

TEST_F(Spawned, MissingProgramIsAnErrno) {
  EXPECT_EQ(SpawnPlan({"/no/such/program", {}, {}, {}}).spawn(process_), ENOENT);
}

}  // namespace
}  // namespace clusterkit
