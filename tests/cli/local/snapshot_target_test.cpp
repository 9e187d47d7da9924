#include "cli/local/snapshot_target.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <sstream>

#include "os/owned_descriptor.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit::cli {
namespace {

TEST(SnapshotTarget, APipeGetsTheBytesAsTheyComeAlsoWhenTheRestIsMissing) {
  const test::TempDir directory;
  const auto pipe = directory.path() / "pipe";
  ASSERT_EQ(::mkfifo(pipe.c_str(), 0600), 0);
  const OwnedDescriptor reader(::open(pipe.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  std::ostringstream output;
  openSnapshotTarget(pipe, output)->write("first");
  char bytes[16] = {};
  EXPECT_EQ(::read(reader.get(), bytes, sizeof bytes), 5);
  EXPECT_STREQ(bytes, "first");
}

}  // namespace
}  // namespace clusterkit::cli
