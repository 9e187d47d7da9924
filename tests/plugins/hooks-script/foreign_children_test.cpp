// Scripts in an application that lets nobody learn how its children end.
#include <gmock/gmock.h>
#include <signal.h>
#include <sys/wait.h>

#include <cerrno>

#include "script_under_test.hpp"

namespace clusterkit::script {
namespace {

using testing::HasSubstr;

class ForeignChildren : public testing::Test {
 protected:
  void handle(void (*handler)(int)) {
    struct sigaction wanted {};
    wanted.sa_handler = handler;
    wanted.sa_flags = SA_RESTART;
    ASSERT_EQ(::sigaction(SIGCHLD, &wanted, &before_), 0);
  }
  ~ForeignChildren() override { ::sigaction(SIGCHLD, &before_, nullptr); }

 private:
  struct sigaction before_ {};
};

TEST_F(ForeignChildren, ReportsTheExitStatusWhenSigchldIsIgnored) {
  handle(SIG_IGN);
  const Holdings before = Holdings::now();
  const Options given = {{"on_failure", "dead_letter"}};
  EXPECT_EQ(ScriptUnderTest::shell("cat > seen; exit 0\n")->deliver().status, CK_OK);
  EXPECT_EQ(ScriptUnderTest::shell("exit 75\n", given)->deliver().status, CK_RETRY);
  EXPECT_EQ(ScriptUnderTest::shell("exit 3\n", given)->deliver().text, "exit code 3");
  EXPECT_EQ(ScriptUnderTest::shell("kill -9 $$\n", given)->deliver().text, "killed by signal 9");
  TestEvent brief;
  brief.within = 300ms;
  EXPECT_THAT(ScriptUnderTest::shell("sleep 1000\n")->deliver(brief).text, HasSubstr("deadline exceeded"));
  {
    const auto gone = ScriptUnderTest::shell("exit 0\n", given);
    std::filesystem::remove(gone->folder() / "hook.sh");
    EXPECT_THAT(gone->deliver().text, HasSubstr("cannot run"));
  }
  EXPECT_TRUE(before.areRestored());
  EXPECT_EQ(::signal(SIGCHLD, SIG_IGN), SIG_IGN) << "it is the application's";
}

TEST_F(ForeignChildren, DeliversToAStreamWhenSigchldIsIgnored) {
  handle(SIG_IGN);
  const auto sink =
      ScriptUnderTest::shell("while read -r event; do echo 7 >&3; done\n", {{"mode", "stream"}});
  for (int i = 0; i < 3; ++i) EXPECT_EQ(sink->deliver().status, CK_OK);
}

// From then on this process has its scripts supervised.
TEST_F(ForeignChildren, LosesAtMostOneExitStatusWhenTheApplicationReapsChildren) {
  handle([](int) {
    const int error = errno;
    while (::waitpid(-1, nullptr, WNOHANG) > 0) {
    }
    errno = error;
  });
  const auto sink = ScriptUnderTest::shell("echo ran\n");
  // The handler and the sink race for each status until the handler wins once, which can be in any run.
  int lost = 0;
  for (int i = 0; i < 20; ++i) {
    const auto status = sink->deliver().status;
    EXPECT_THAT(status, testing::AnyOf(CK_OK, CK_RETRY));
    if (status != CK_OK) ++lost;
  }
  EXPECT_LE(lost, 1);
}

}  // namespace
}  // namespace clusterkit::script
