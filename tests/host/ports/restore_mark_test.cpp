#include "host/ports/restore_mark.hpp"

#include <gtest/gtest.h>

namespace clusterkit {
namespace {

TEST(RestoreMark, CountsUntilTheLogGoesOn) {
  StoreImage image;
  image.snapshot.index = LogIndex(700);
  const std::string mark = restoreMarkOf(image.snapshot.index);
  EXPECT_TRUE(isJustRestored(mark, image));
  EXPECT_FALSE(isJustRestored("", image)) << "a member that has just got a snapshot";
  image.first = image.last = LogIndex(701);
  EXPECT_FALSE(isJustRestored(mark, image));
  image = {};
  image.snapshot.index = LogIndex(900);
  EXPECT_FALSE(isJustRestored(mark, image)) << "a later snapshot has replaced the log";
}

}  // namespace
}  // namespace clusterkit
