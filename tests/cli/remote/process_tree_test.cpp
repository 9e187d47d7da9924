// Whose child a process is, as `clusterkit lock` reads it from /proc.
#include "os/process_tree.hpp"

#include <gmock/gmock.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>

namespace clusterkit::cli {
namespace {

TEST(ProcessTree, FindsAChildWhoseNameLooksLikeAnotherParent) {
  const pid_t child = ::fork();
  ASSERT_GE(child, 0);
  if (child == 0) {
    ::prctl(PR_SET_NAME, "a) S 1 \n(b");
    ::_exit(::raise(SIGSTOP));
  }
  ASSERT_EQ(::waitpid(child, nullptr, WUNTRACED), child);
  EXPECT_THAT(children(), testing::Contains(child));
  ::kill(child, SIGKILL);
  EXPECT_EQ(::waitpid(child, nullptr, 0), child);
}

}  // namespace
}  // namespace clusterkit::cli
