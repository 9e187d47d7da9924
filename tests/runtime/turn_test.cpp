#include "runtime/turn.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <future>
#include <memory>

#include "runtime/thread_loop.hpp"

namespace clusterkit {
namespace {

TEST(Turn, WhoeverIsWokenFindsAllThatTheTurnHadForIt) {
  int given = 0, found = 0, wakes = 0;
  {
    const Turn turn;
    for (; given < 5; ++given)
      wakeAfterTurn(&found, [&] {
        ++wakes;
        found = given;
      });
    EXPECT_EQ(wakes, 0);
  }
  EXPECT_EQ(wakes, 1);
  EXPECT_EQ(found, 5);
}

TEST(Turn, EachSleeperIsWoken) {
  int one = 0, other = 0;
  {
    const Turn turn;
    wakeAfterTurn(&one, [&] { ++one; });
    wakeAfterTurn(&other, [&] { ++other; });
  }
  EXPECT_EQ(one, 1);
  EXPECT_EQ(other, 1);
}

TEST(Turn, OutsideOfOneNobodyWaits) {
  int wakes = 0;
  wakeAfterTurn(&wakes, [&] { ++wakes; });
  EXPECT_EQ(wakes, 1);
}

TEST(Turn, ALongOneWakesInItsMidst) {
  int given = 0, firstFound = 0;
  const Turn turn;
  for (; given < 1000 && firstFound == 0; ++given) wakeAfterTurn(&given, [&] { firstFound = given; });
  EXPECT_GT(firstFound, 0);
  EXPECT_LT(firstFound, 100);
}

// Whether the loop slept or was awake.
TEST(Turn, WhatALoopIsGivenInOneRunsInItsOrder) {
  RunningLoop running;
  std::promise<int> together;
  int done = 0;
  {
    const Turn turn;
    for (int i = 0; i < 10; ++i) running.loop().post([&] { ++done; });
    running.loop().post([&] { together.set_value(done); });
  }
  EXPECT_EQ(together.get_future().get(), 10);
}

// A sharded store ends while the node's loop, which has posted to the store's, is still in its turn.
TEST(Turn, ALoopMayEndBeforeTheTurnThatWouldWakeIt) {
  alignas(RunningLoop) std::array<unsigned char, sizeof(RunningLoop)> room{};
  for (int round = 0; round < 100; ++round) {  // in most of them the loop sleeps when the task comes
    auto* running = new (room.data()) RunningLoop;
    running->call([] {});
    {
      const Turn turn;
      running->loop().post([] {});
      std::destroy_at(running);
      room.fill(0xff);  // a mutex that nobody can lock
    }
    ASSERT_TRUE(std::ranges::all_of(room, [](unsigned char byte) { return byte == 0xff; }));
  }
}

}  // namespace
}  // namespace clusterkit
