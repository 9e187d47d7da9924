// The record of term and vote of a stopped node is lost or damaged. Whoever started without it could vote
// twice in one term, so the node does not start, and says in one line what to do.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sqlite3.h>

#include <sstream>

#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {
namespace {

namespace fs = std::filesystem;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;

class HardState : public testing::Test {
 protected:
  // Three nodes, so that a vote counts, of which one has stopped in an orderly way.
  void SetUp() override {
    cluster_.startThree();
    victim_ = &cluster_.follower();
    ASSERT_EQ(cluster_.leader().put("k", "v").status, 200);
    ASSERT_EQ(victim_->value("k"), "v");
    ASSERT_EQ(victim_->stop(), 0);
    fs::copy(store(), kept(), fs::copy_options::recursive);
  }
  fs::path store() const { return victim_->dataDir() / "store"; }
  fs::path kept() const { return cluster_.folder() / "kept"; }
  void alter(const std::string& sql) const {
    sqlite3* db = nullptr;
    ASSERT_EQ(sqlite3_open((store() / "store.db").c_str(), &db), SQLITE_OK);
    char* error = nullptr;
    EXPECT_EQ(sqlite3_exec(db, sql.c_str(), nullptr, nullptr, &error), SQLITE_OK) << error;
    EXPECT_EQ(sqlite3_changes(db), 1);
    sqlite3_close(db);
  }
  // The lines in which a start says why it goes no further.
  std::vector<std::string> refusals() const {
    std::vector<std::string> found;
    std::istringstream lines(victim_->log());
    for (std::string line; std::getline(lines, line);)
      if (line.starts_with("clusterkitd: ")) found.push_back(line);
    return found;
  }
  // And again: the first attempt must not have made a new record.
  void expectRefusedTwice() {
    const auto saysWhatToDo =
        AllOf(HasSubstr(store().string()), HasSubstr("term and vote cannot be read"),
              HasSubstr("could vote twice in one term"), HasSubstr("ove it aside and join as a new member"),
              HasSubstr("join as a new member"));
    victim_->start();
    EXPECT_EQ(victim_->process().waitExit(10s), 4) << "the exit code of a failed store";
    EXPECT_THAT(refusals(), ElementsAre(saysWhatToDo));
    victim_->start();
    EXPECT_EQ(victim_->process().waitExit(10s), 4);
    EXPECT_THAT(refusals(), ElementsAre(saysWhatToDo, saysWhatToDo));
  }
  // The first half of the advice helps, because the node was stopped when the folder was copied.
  void expectThatTheFolderCanBeRestored() {
    fs::remove_all(store());
    fs::copy(kept(), store(), fs::copy_options::recursive);
    victim_->start();
    EXPECT_TRUE(eventually([&] { return victim_->ready() && victim_->value("k") == "v"; }));
  }

  TestCluster cluster_;
  TestNode* victim_ = nullptr;
};

TEST_F(HardState, S043_ANodeWithoutTermAndVoteDoesNotStartAndSaysWhatToDo) {
  alter("DELETE FROM control");
  expectRefusedTwice();
  expectThatTheFolderCanBeRestored();
}

TEST_F(HardState, S044_ANodeWhoseTermAndVoteAreDamagedDoesNotStartAndSaysWhatToDo) {
  alter("UPDATE control SET voted_for = voted_for + 1");
  expectRefusedTwice();
  expectThatTheFolderCanBeRestored();
}

}  // namespace
}  // namespace clusterkit::test
