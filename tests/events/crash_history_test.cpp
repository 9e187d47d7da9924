#include "events/crashes/crash_history.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace clusterkit {
namespace {

using testing::ElementsAre;

std::uint64_t guiltyIn(std::string_view lines, const SinkCursor& cursor = {}) {
  return CrashHistory(lines, "abc").guiltyEvent(cursor).value_or(CrashHistory::Verdict()).seq.value;
}

TEST(CrashHistory, BlamesAnEventAfterItsSecondCrash) {
  EXPECT_EQ(guiltyIn("abc 1 SIGSEGV at 7\n"), 0U);
  EXPECT_EQ(guiltyIn("abc 1 SIGSEGV at 7\nabc 2 SIGSEGV at 8\n"), 0U);
  EXPECT_EQ(guiltyIn("abc 1 SIGSEGV at 7\nabc 99999 exit() at 7\n"), 7U);
  EXPECT_EQ(guiltyIn("abc 1 SIGSEGV after 7\nabc 2 SIGSEGV at 7\n"), 7U);
}

TEST(CrashHistory, BlamesNoEventThatWasNeverAlone) {
  const std::string shared = "abc 1 SIGSEGV at 7 8 9\n";
  EXPECT_EQ(guiltyIn(shared + shared), 0U);
  EXPECT_THAT(CrashHistory(shared, "abc").suspects({EventSeq(7), {EventSeq(9)}}), ElementsAre(EventSeq(8)));
  EXPECT_EQ(guiltyIn(shared + "abc 2 SIGSEGV at 8\n"), 8U);
}

TEST(CrashHistory, PassesOverOtherFilesTornLinesAndEventsBehindTheCursor) {
  EXPECT_EQ(guiltyIn("old 1 SIGSEGV at 7\nabc 2 SIGSEGV at 7\n"), 0U);
  EXPECT_EQ(guiltyIn("abc 1 SIGSEGV at 7\nabc 2 SIGSEGV at 7"), 0U);
  EXPECT_EQ(guiltyIn("\n\xff\nabc x\nabc 1 SIGSEGV at 7\nabc 2 SIGSEGV at 7\n"), 7U);
  EXPECT_EQ(guiltyIn("abc 1 SIGSEGV at 7\nabc 2 SIGSEGV at 7\n", {EventSeq(7), {}}), 0U);
}

TEST(CrashHistory, BlamesThePluginForTwoCloseCrashesWithoutAnEvent) {
  EXPECT_TRUE(CrashHistory("abc 1 SIGSEGV after 3\nabc 600 SIGSEGV after\n", "abc").guiltyPlugin());
  EXPECT_FALSE(CrashHistory("abc 1 SIGSEGV after 3\nabc 602 SIGSEGV after\n", "abc").guiltyPlugin());
  const CrashHistory once("abc 1 SIGSEGV after\n", "abc");
  EXPECT_FALSE(once.isOver({}, WallTime(std::chrono::seconds(600))));
  EXPECT_TRUE(once.isOver({}, WallTime(std::chrono::seconds(602))));
}

}  // namespace
}  // namespace clusterkit
