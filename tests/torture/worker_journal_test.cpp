#include "torture/worker_journal.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace clusterkit::test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

WorkerJournal journalOf(const std::vector<std::string>& lines) {
  WorkerJournal journal;
  for (const std::string& line : lines) journal.add(line);
  return journal;
}

TEST(WorkerJournal, AcceptsHoldersThatFollowEachOther) {
  const WorkerJournal journal =
      journalOf({"held p 5 ann 10 20", "held q 5 bob 10 90", "checkpoint p 5 6", "held p 5 ann 30 40",
                 "held p 8 bob 41 50", "checkpoint p 8 9", "checkpoint p 5 6", "fenced p 5"});
  EXPECT_THAT(journal.wrong(), testing::IsEmpty());
  EXPECT_EQ(journal.heldAfter(49), 2u);
  EXPECT_EQ(journal.heldAfter(50), 1u);
}

TEST(WorkerJournal, FindsTwoHoldersWhenAFrozenWorkerWritesAfterItsSuccessorBegan) {
  EXPECT_THAT(journalOf({"held p 5 ann 10 20", "held p 8 bob 30 40", "held p 5 ann 10 35"}).wrong(),
              ElementsAre(HasSubstr("p has two holders at 30")));
}

TEST(WorkerJournal, FindsAnEpochThatFallsOrIsGrantedTwice) {
  for (const char* second : {"held p 4 bob 30 40", "held p 5 bob 30 40"})
    EXPECT_THAT(journalOf({"held p 5 ann 10 20", second}).wrong(), ElementsAre(HasSubstr("does not rise")));
}

TEST(WorkerJournal, FindsACheckpointThatGoesBack) {
  EXPECT_THAT(journalOf({"checkpoint p 5 11", "checkpoint p 8 9"}).wrong(),
              ElementsAre(HasSubstr("goes back from epoch 8 to 5")));
  EXPECT_THAT(journalOf({"checkpoint p 5 9", "checkpoint p 8 9"}).wrong(),
              ElementsAre(HasSubstr("another epoch")));
}

TEST(WorkerJournal, ReportsLinesThatItCannotRead) {
  EXPECT_THAT(journalOf({"held p 5 ann 10", "failed worker-1 KeyError()"}).wrong(), testing::SizeIs(2));
}

}  // namespace
}  // namespace clusterkit::test
