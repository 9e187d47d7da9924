#include "clients/cpp/client/rotation.hpp"

#include <gtest/gtest.h>

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

const MonotonicTime kNow{1h};

TEST(Rotation, StaysWithANodeThatAnswers) {
  Rotation rotation(3);
  EXPECT_EQ(rotation.choose(kNow), 0u);
  EXPECT_EQ(rotation.choose(kNow + 1h), 0u);
}

TEST(Rotation, LeavesASilentNodeAloneForAWhile) {
  Rotation rotation(2);
  rotation.silent(0, kNow);
  EXPECT_EQ(rotation.choose(kNow), 1u);
  rotation.moveOn(1);
  EXPECT_EQ(rotation.choose(kNow), 1u) << "the silent one rests";
  rotation.moveOn(1);
  EXPECT_EQ(rotation.choose(kNow + Rotation::kRest), 0u);
}

TEST(Rotation, AsksTheOneThatWasSilentFirstWhenAllAre) {
  Rotation rotation(3);
  for (const std::size_t node : {1u, 0u, 2u})
    rotation.silent(node, kNow + std::chrono::milliseconds(node == 1 ? 0 : 1));
  EXPECT_EQ(rotation.choose(kNow + 2ms), 1u);
}

TEST(Rotation, SeveralFailuresAtOneNodeMoveOnOnce) {
  Rotation rotation(3);
  rotation.silent(0, kNow);
  rotation.silent(0, kNow);
  EXPECT_EQ(rotation.choose(kNow), 1u);
}

}  // namespace
}  // namespace clusterkit
