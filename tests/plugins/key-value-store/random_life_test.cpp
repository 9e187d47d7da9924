// Compares seeded runs of a store with a model: batches, snapshots, full disks, restarts, and finally damage.
#include <algorithm>
#include <iterator>
#include <random>
#include <vector>

#include "fake_database.hpp"

namespace clusterkit::key_value {
namespace {

struct Life {
  std::map<std::uint64_t, Entry> log;
  ck_hard_state hard{1, 0, 0};
  std::map<std::string, std::string> values;
  Entry snapshot;

  std::uint64_t first() const { return log.empty() ? 0 : log.begin()->first; }
  std::uint64_t last() const { return log.empty() ? 0 : log.rbegin()->first; }
  std::uint64_t end() const { return log.empty() ? snapshot.index : last(); }
};

class KeyValueLife : public OnFakeDatabase {
 protected:
  std::uint64_t upTo(std::uint64_t most) { return random() % (most + 1); }

  // As in Raft, what is committed stays, and entries are replaced in a new term.
  BatchOf nextBatch() {
    BatchOf batch;
    if (upTo(4) == 0) {
      const std::uint64_t from = life.hard.commit + 1 + upTo(5);
      batch.truncateFrom(from);
      life.log.erase(life.log.lower_bound(from), life.log.end());
      life.hard = {life.hard.term + 1, upTo(5), life.hard.commit};
    }
    for (std::uint64_t n = upTo(3); n > 0; --n) {
      const Entry entry{life.end() + 1, life.hard.term, stateOf(upTo(40), random()),
                        static_cast<std::uint32_t>(random()), 7};
      batch.entry(life.log[entry.index] = entry);
    }
    life.hard.commit = std::min(life.end(), life.hard.commit + upTo(2));
    batch.hard(life.hard.term, life.hard.voted_for, life.hard.commit);
    if (upTo(4) == 0) {
      const std::uint64_t compacted = life.snapshot.index - std::min(life.snapshot.index, upTo(3));
      batch.compactTo(compacted);
      life.log.erase(life.log.begin(), life.log.upper_bound(compacted));
    }
    const std::string name = std::to_string(upTo(3));
    if (upTo(9) == 0) batch.meta(name, life.values[name] = stateOf(upTo(5), random()));
    if (upTo(9) == 0 && life.values.erase(name) != 0) batch.meta(name, std::nullopt);
    return batch;
  }

  void takeSnapshot() {
    const bool fromLeader = upTo(3) == 0;
    const std::uint64_t index = fromLeader ? life.hard.commit + 1 + upTo(9) : life.hard.commit;
    if (index <= life.snapshot.index) return;
    const std::uint64_t term = fromLeader ? ++life.hard.term : life.log.at(index).term;
    life.snapshot = {index, term, stateOf(upTo(2500), random())};
    ASSERT_EQ(store->snapshot(index, term, life.snapshot.bytes), CK_OK);
    if (fromLeader) life.log.clear();
    life.hard.commit = index;
    write(BatchOf().hard(life.hard.term, life.hard.voted_for, index));
  }

  void fillDiskForAWhile() {
    ASSERT_TRUE(store->allDurable());
    data.failedWriteTakesEffect = upTo(1) == 0;
    data.writeFails = CK_NO_SPACE;
    const Life before = life;
    const ck_status status = store->submit(nextBatch());
    if (status != CK_OK) life = before;  // the erasure of an old snapshot has found the disk full
    ASSERT_EQ(submitUntilRefused(), CK_NO_SPACE);
    expectContents();
    const std::uint64_t writables = store->writables();
    data.writeFails = CK_OK;
    ASSERT_TRUE(store->host().runUntil([&] { return store->writables() > writables; }));
  }

  void expectEntries(std::uint64_t first, std::uint64_t last) {
    if (first == 0 || last < first) return;
    const auto read = store->read(first, last + 1);
    ASSERT_EQ(read.entries.size(), last + 1 - first);
    for (const Entry& entry : read.entries) ASSERT_EQ(entry, life.log.at(entry.index));
  }
  // As far as both the store and the model have them.
  void expectCommittedEntries(const ck_store_image& image) {
    if (image.first_index != 0 && !life.log.empty())
      expectEntries(std::max(image.first_index, life.first()), image.hard.commit);
  }
  void expectContents() {
    expectEntries(life.first(), life.last());
    EXPECT_EQ(store->read(life.last() + 1, life.last() + 9).status, CK_NOT_FOUND);
    EXPECT_EQ(store->names().value_or(std::vector<std::string>{}).size(), life.values.size());
    for (const auto& value : life.values) EXPECT_EQ(store->meta(value.first), value.second);
    EXPECT_EQ(store->snapshotBytes().value_or(""), life.snapshot.bytes);
  }
  void expectWhole(const StoreUnderTest::Opened& opened) {
    ASSERT_EQ(opened.status, CK_OK) << opened.error;
    ASSERT_FALSE(opened.repairing());
    EXPECT_EQ(opened.image.first_index, life.first());
    EXPECT_EQ(opened.image.last_index, life.last());
    EXPECT_EQ(opened.image.hard.commit, life.hard.commit);
    EXPECT_EQ(opened.image.snapshot.index, life.snapshot.index);
    EXPECT_EQ(count(allEntries()), life.log.size());
    expectContents();
  }

  void live() {
    life = {};
    data.records.clear();
    directory = std::make_unique<contract::TempFolder>(contract::memoryFolder());
    ASSERT_EQ(start().status, CK_OK);
    write(BatchOf().hard(1, 0, 0));
    for (int step = 0; step < 40 && !HasFailure(); ++step) {
      const std::uint64_t what = upTo(19);
      if (what == 0) expectWhole(start());
      if (what == 1) fillDiskForAWhile();
      if (what == 2 || what == 3) takeSnapshot();
      if (what == 4) expectContents();
      if (step == 33) {
        ASSERT_TRUE(store->allDurable());
        const std::lock_guard lock(data.mutex);
        earlier = data.records;
      }
      ASSERT_EQ(store->submit(nextBatch()), CK_OK);
    }
    stop();
  }

  void damage() {
    const auto anyOf = [&](Records& records) {
      return std::next(records.begin(), static_cast<long>(upTo(records.size() - 1)));
    };
    const auto record = anyOf(data.records), old = anyOf(earlier);
    switch (upTo(3)) {
      case 0: record->second[upTo(record->second.size() - 1)] ^= 4; break;
      case 1: data.records.erase(record); break;
      case 2: data.records[old->first] = old->second; break;
      default: data.records = earlier;
    }
  }

  std::mt19937_64 random;
  Life life;
  Records earlier;
};

TEST_F(KeyValueLife, HoldsWhatTheModelHoldsOrSaysThatItDoesNot) {
  int refused = 0, repairing = 0;
  for (std::uint64_t seed = 1; seed <= 100 && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    random.seed(seed);
    live();
    damage();
    const auto opened = start();
    refused += opened.status == CK_CORRUPT ? 1 : 0;
    repairing += opened.repairing() ? 1 : 0;
    if (opened.status != CK_CORRUPT) {
      EXPECT_EQ(opened.image.hard.term, life.hard.term);
      EXPECT_EQ(opened.image.hard.voted_for, life.hard.voted_for);
      EXPECT_GE(opened.image.high_water_index, life.end());
      if (opened.repairing())
        expectCommittedEntries(opened.image);
      else
        expectWhole(opened);
    }
    stop();
  }
  EXPECT_GT(refused, 5);
  EXPECT_GT(repairing, 25);
}

}  // namespace
}  // namespace clusterkit::key_value
