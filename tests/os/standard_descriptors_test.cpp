#include "os/standard_descriptors.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

namespace clusterkit {
namespace {

// In a process of its own: the streams are this test program's, too.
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

}  // namespace
}  // namespace clusterkit
