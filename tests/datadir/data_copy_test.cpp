// The copy of a data folder that `--check-config` tries its plugins on.
#include "datadir/data_copy.hpp"

#include <gtest/gtest.h>

#include "support/temp_dir.hpp"

namespace clusterkit {
namespace {

// The root of a mounted disk has one, which only root may read.
TEST(CopyOfTheData, LeavesOutLostAndFound) {
  const test::TempDir data, place;
  std::filesystem::create_directories(data.path() / "lost+found");
  std::filesystem::create_directories(data.path() / "store" / "lost+found");
  DataCopy copy(data.path(), place.path());
  copy.fill();
  EXPECT_TRUE(std::filesystem::is_empty(copy.folder() / "store"));
  EXPECT_FALSE(std::filesystem::exists(copy.folder() / "lost+found"));
}

}  // namespace
}  // namespace clusterkit
