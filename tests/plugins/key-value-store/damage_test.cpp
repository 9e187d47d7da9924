#include <fstream>

#include "fake_database.hpp"

namespace clusterkit::key_value {
namespace {

// A stopped store: entries 4 to 10 of term 1, a snapshot at 5, a vote and a named value.
class KeyValueDamage : public OnFakeDatabase {
 protected:
  void SetUp() override {
    ASSERT_EQ(start().status, CK_OK);
    append(1, 10, 1);
    ASSERT_EQ(store->snapshot(5, 1, "five"), CK_OK);
    write(BatchOf().hard(1, 3, 8).compactTo(3).meta("identity", "me"));
    stop();
  }
  ck_store_image expectRepairing(std::uint64_t last, std::uint64_t highWater) {
    const auto opened = start();
    EXPECT_EQ(opened.status, CK_OK) << opened.error;
    EXPECT_TRUE(opened.repairing());
    EXPECT_EQ(opened.image.last_index, last);
    EXPECT_EQ(opened.image.high_water_index, highWater);
    EXPECT_THAT(store->host().logged(), testing::Contains("store_repairing"));
    return opened.image;
  }
  void expectRefusal(const std::string& why) {
    const auto opened = start();
    EXPECT_EQ(opened.status, CK_CORRUPT);
    EXPECT_THAT(opened.error,
                testing::AllOf(testing::HasSubstr(why), testing::HasSubstr("join as a new member")));
  }
  // The records as they are before this batch.
  Records before(const BatchOf& batch) {
    start();
    Records old = data.records;
    write(batch);
    stop();
    return old;
  }
};

TEST_F(KeyValueDamage, RepairsFromADamagedEntryUntilTheLogIsAsLongAsItWas) {
  data.records[entryKey(8)][25] ^= 1;
  EXPECT_EQ(expectRepairing(7, 10).hard.voted_for, 3u);
  EXPECT_EQ(count(allEntries()), 4u);
  EXPECT_TRUE(std::filesystem::exists(directory->path() / "store-fake/damaged"));
  append(8, 9, 1);
  expectRepairing(9, 10);
  append(10, 10, 1);
  EXPECT_FALSE(start().repairing());
}

TEST_F(KeyValueDamage, DropsALogThatNoLongerReachesTheSnapshot) {
  data.records.erase(entryKey(5));
  EXPECT_EQ(expectRepairing(0, 10).snapshot.index, 5u);
  append(6, 6, 1);
}

TEST_F(KeyValueDamage, KeepsOnlyTermAndVoteWhenTheSnapshotIsDamaged) {
  data.records.rbegin()->second[0] ^= 1;
  const ck_store_image image = expectRepairing(0, 10);
  EXPECT_EQ(image.snapshot.index, 0u);
  EXPECT_EQ(image.hard.voted_for, 3u);
  EXPECT_EQ(image.hard.commit, 0u);
  ASSERT_EQ(store->snapshot(10, 1, "from the leader"), CK_OK);
  EXPECT_FALSE(start().repairing());
}

TEST_F(KeyValueDamage, TakesTermAndVoteFromTheMarkWhenTheDatabaseHasLostItsTail) {
  data.records = before(BatchOf().hard(2, 4, 12).entry(11, 2, "a").entry(12, 2, "b").entry(13, 2, "c"));
  const Records shorter = data.records;
  for (int starts = 0; starts < 3; ++starts) {
    stop();
    if (starts == 2) data.records = shorter;  // it loses the repair, too
    const ck_hard_state hard = expectRepairing(10, 13).hard;
    EXPECT_EQ(hard.term, 2u);
    EXPECT_EQ(hard.voted_for, 4u);
    EXPECT_EQ(hard.commit, 8u);
  }
}

TEST_F(KeyValueDamage, NeedsANewEntryWhenOnlyATruncationIsLost) {
  data.records = before(BatchOf().truncateFrom(9));
  expectRepairing(10, 11);
}

TEST_F(KeyValueDamage, DoesNotCallAnEntryCommittedThatWasReplacedAndIsBack) {
  Records old = before(BatchOf().hard(2, 0, 10).truncateFrom(9).entry(9, 2, "a").entry(10, 2, "b"));
  data.records[entryKey(9)] = old[entryKey(9)];
  EXPECT_LT(expectRepairing(9, 10).hard.commit, 9u);
}

TEST_F(KeyValueDamage, RefusesWhenTheLostTailHadANamedValue) {
  data.records = before(BatchOf().meta("identity", "new"));
  expectRefusal("named values that were acknowledged are missing");
}

TEST_F(KeyValueDamage, RefusesAndChangesNothingWhenVoteOrNamedValueIsDamagedOrGone) {
  const Records whole = data.records;
  for (const std::string& key : {controlKey(), valueKey("identity")}) {
    for (const bool gone : {false, true}) {
      data.records = whole;
      data.records[key][1] ^= 1;
      if (gone) data.records.erase(key);
      const Records damaged = data.records;
      expectRefusal(key == controlKey() ? "term and vote" : "a named value");
      EXPECT_EQ(data.records, damaged);
    }
  }
}

TEST_F(KeyValueDamage, NeverStartsEmptyWhenTheDatabaseIsGone) {
  data.records.clear();
  expectRefusal("the database is empty");
  std::filesystem::remove(markFile());
  expectRefusal("the database is empty");
}

TEST_F(KeyValueDamage, RefusesWhatTheDatabaseItselfCallsDamaged) {
  data.openFindsDamageOnce = true;
  expectRefusal("a torn page");
  data.scanFails = CK_CORRUPT;
  expectRefusal("the scan fails");
}

TEST_F(KeyValueDamage, RecreatesADatabaseThatWasNeverFinished) {
  data.records.clear();
  directory = std::make_unique<contract::TempFolder>(contract::memoryFolder());
  data.openFindsDamageOnce = true;
  EXPECT_EQ(start().status, CK_OK);
}

TEST_F(KeyValueDamage, WarnsOfOneDamagedSlotOfTheMarkAndRepairsWithoutBoth) {
  std::fstream(markFile(), std::ios::in | std::ios::out) << "damage";
  EXPECT_FALSE(start().repairing());
  EXPECT_THAT(store->host().logged(), testing::ElementsAre("store_high_water_copy_damaged"));
  stop();
  std::filesystem::remove(markFile());
  expectRepairing(10, 11);
}

TEST_F(KeyValueDamage, RefusesANewerFormatWithBothNumbers) {
  std::string control = encode({recordFormat + 1}, "what a later version writes");
  seal(controlKey(), control);
  data.records[controlKey()] = control;
  const auto opened = start();
  EXPECT_EQ(opened.status, CK_INVALID);
  EXPECT_THAT(opened.error, testing::HasSubstr("has format 2; this version reads format 1"));
}

TEST_F(KeyValueDamage, ServesNothingThatWasDamagedWhileItRuns) {
  ASSERT_EQ(start().status, CK_OK);
  for (auto& record : data.records) record.second[0] ^= 1;
  EXPECT_EQ(store->read(4, 11).status, CK_CORRUPT);
  EXPECT_THROW(store->meta("identity"), std::runtime_error);
  EXPECT_EQ(store->snapRead(store->snapOpen().value, 0, 10).status, CK_CORRUPT);
}

}  // namespace
}  // namespace clusterkit::key_value
