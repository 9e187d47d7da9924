// What a loop's tasks own may use the loop while it is destroyed.
#include <gtest/gtest.h>

#include <future>
#include <memory>
#include <thread>

#include "os/pipe.hpp"
#include "runtime/loop_mailbox.hpp"
#include "runtime/thread_loop.hpp"

namespace clusterkit {
namespace {

// A task that does something when it is destroyed.
template <class F>
Task ownerOf(F atItsEnd) {
  return [owned = std::shared_ptr<void>(nullptr, [atItsEnd](void*) { atItsEnd(); })] {};
}

TEST(LoopEnd, TasksThatHaveNotBegunAreDestroyedOnTheLoopsThread) {
  RunningLoop running;
  std::promise<std::thread::id> begun;
  std::promise<void> stopped;
  running.loop().post([&] {
    begun.set_value(std::this_thread::get_id());
    stopped.get_future().wait();
  });
  const std::thread::id own = begun.get_future().get();
  std::thread::id destroyer;
  running.loop().post(ownerOf([&destroyer] { destroyer = std::this_thread::get_id(); }));
  running.loop().stop();
  stopped.set_value();
  running.stop();
  EXPECT_EQ(destroyer, own);
}

TEST(LoopEnd, WhatATaskOwnsMayCancelTimersAndAddWork) {
  for (const bool runs : {true, false}) {
    const Pipe first = makePipe(), second = makePipe();
    int ended = 0;
    {
      ThreadLoop loop;
      const auto usesTheLoop = [&] {
        const TimerId timer = loop.timerAfter(std::chrono::hours(1), [] {});
        return ownerOf([&, timer] {
          loop.cancel(timer);
          loop.descriptors()->unwatch(second.read.get());
          loop.timerAfter(std::chrono::hours(1), ownerOf([&ended] { ++ended; }));
          loop.atTurnEnd(ownerOf([&ended] { ++ended; }));
          loop.post(ownerOf([&ended] { ++ended; }));
        });
      };
      loop.post(usesTheLoop());
      loop.atTurnEnd(usesTheLoop());
      loop.timerAfter(std::chrono::hours(1), usesTheLoop());
      loop.descriptors()->watch(first.read.get(), usesTheLoop());
      loop.descriptors()->watch(second.read.get(), usesTheLoop());
      if (runs) loop.stop(), loop.run();
    }
    EXPECT_EQ(ended, 15) << runs;
  }
}

TEST(LoopMailbox, RunsNoTaskOnceItIsGoneAndNeedsNoLoopThen) {
  auto running = std::make_unique<RunningLoop>();
  auto mailbox = std::make_unique<LoopMailbox>(running->loop());
  const LoopMailbox::Sender sender = mailbox->sender();
  int ran = 0;
  sender.post([&ran] { ++ran; });
  running->call([&] {
    sender.post([&ran] { ++ran; });
    mailbox.reset();
  });
  running->call([] {});
  running.reset();
  sender.post([&ran] { ++ran; });
  EXPECT_EQ(ran, 1);
}

}  // namespace
}  // namespace clusterkit
