#include "os/standard_descriptors.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

namespace clusterkit {
namespace {

// The test runs in a process of its own, because this test program uses the streams too.
TEST(StandardDescriptorsDeathTest, ThatWereClosedAreGivenToNoFile) {
  EXPECT_EXIT(
      {
        ::close(STDOUT_FILENO);
        reserveStandardDescriptors();
        const int file = ::open("/dev/null", O_RDWR);
        const bool fails = ::write(STDOUT_FILENO, "x", 1) < 0;
        _exit(file > STDERR_FILENO && fails && ::write(STDERR_FILENO, "", 0) == 0 ? 0 : 1);
      },
      ::testing::ExitedWithCode(0), "");
}

TEST(StandardDescriptorsDeathTest, AFatalMessageIsWrittenAndAFullPipeDoesNotPreventTheExit) {
  const auto die = [] {
    ::alarm(60);
    writeFatalMessage("the reason\n");
    int ends[2];
    if (::pipe2(ends, O_NONBLOCK) != 0) _exit(1);
    while (::write(ends[1], "12345678", 8) > 0) {
    }
    ::fcntl(ends[1], F_SETFL, 0);
    ::dup2(ends[1], STDERR_FILENO);
    writeFatalMessage("nobody reads this\n");
    _exit(0);
  };
  EXPECT_EXIT(die(), ::testing::ExitedWithCode(0), "the reason");
}

}  // namespace
}  // namespace clusterkit
