// Tests random runs of a journal with small log files: full disks, abandoned transactions, truncations,
// compactions, values that look like frames, the migration from format 4, and power loss at any change.
// Afterwards the journal must hold the state after some transaction, and no acknowledged one may be missing.
#include <gtest/gtest.h>

#include <mutex>
#include <random>

#include "contract/store/store_under_test.hpp"
#include "journal.hpp"
#include "look_alikes.hpp"
#include "old_formats.hpp"
#include "volatile_disk.hpp"

namespace clusterkit::sqlite {
namespace {

namespace fs = std::filesystem;
using contract::BatchOf;
using contract::Entry;
using contract::TempFolder;

struct Held {
  std::uint64_t base = 0;
  std::vector<Entry> log;  // from base + 1
  ck_hard_state hard{};
  std::string value;

  std::uint64_t last() const { return base + log.size(); }
  // Where an empty log begins does not show.
  bool operator==(const Held& other) const {
    return (base == other.base || log.empty()) && log == other.log && hard.term == other.hard.term &&
           hard.voted_for == other.hard.voted_for && hard.commit == other.hard.commit && value == other.value;
  }
};

std::string textOf(const Held& held) {
  std::string text = "base " + std::to_string(held.base) + ", term " + std::to_string(held.hard.term) +
                     ", value " + held.value + ", entries";
  for (const Entry& e : held.log) text += " " + std::to_string(e.index) + ":" + std::to_string(e.term);
  return text + "\n";
}

enum class Values { Plain, AlsoLookAlikes };

class JournalLife {
 public:
  JournalLife(std::uint64_t seed, Values values) : random_(seed), values_(values) {}

  // What the folder holds must be one of the states since the last that was acknowledged.
  void begin(const fs::path& directory) {
    directory_ = directory;
    journal_ = std::make_unique<Journal>(JournalOptions{directory, "full", 50, 32 * 1024});
    const Journal::Opened opened = journal_->open();
    ASSERT_FALSE(opened.verdict.repairing()) << opened.verdict.missing;
    const Held found = read(opened);
    const auto known = std::find(states_.begin(), states_.end(), found);
    ASSERT_TRUE(known != states_.end()) << textOf(found) << "instead of\n"
                                        << textOf(states_.front()) << "or\n"
                                        << textOf(states_.back());
    remember({*known});
    ended_ = false;
  }
  void migrate() { journal_->migrate(); }
  void end() { journal_.reset(); }
  bool ended() const { return ended_; }
  // What it may hold if power is lost now. [any]
  std::vector<Held> states() const {
    const std::lock_guard lock(mutex_);
    return states_;
  }
  void remember(std::vector<Held> states) {
    const std::lock_guard lock(mutex_);
    states_ = std::move(states);
  }

  // One transaction, which may not find room at first, and may be given up then.
  void step(VolatileDisk& disk) {
    const Held before = states_.back();
    Held next = before;
    const bool alike = values_ == Values::AlsoLookAlikes && random_() % 6 == 0;
    const std::vector<BatchOf> group = alike ? lookAlikeGroup(next) : randomGroup(next);
    const bool full = random_() % 8 == 0;
    if (full) disk.fillAt(1 + random_() % 3, needsRoom);
    remember({before, next});
    bool done = transact(group);
    if (!done && random_() % 2 == 0) journal_->checkpoint();
    disk.freeRoom();
    if (!done && random_() % 3 == 0) {  // stopped while the disk is full: it is lost, and must stay so
      remember({before});
      ended_ = true;
      return;
    }
    if (!done) done = transact(group);
    ASSERT_TRUE(done);
    journal_->acknowledge();
    remember({next});
    if (journal_->checkpointIsDue(Journal::Load::idle)) journal_->checkpoint();
  }

 private:
  static bool needsRoom(VolatileDisk::Change kind, const std::string& path) {
    if (path.find("/segment-") != std::string::npos) return kind == VolatileDisk::Change::make;
    return kind == VolatileDisk::Change::write && path.find("store.db") != std::string::npos;
  }
  // With a named value, the transaction may be written to the log and come to nothing all the same.
  std::vector<BatchOf> lookAlikeGroup(Held& state) {
    state.log.push_back(
        {state.last() + 1, ++term_, lookAlikesFor(directory_, 500 + random_() % 12'000, random_)});
    std::vector<BatchOf> group(1);
    group.front().entry(state.log.back());
    if (random_() % 2 == 0) group.front().meta("value", state.value = std::to_string(random_()));
    return group;
  }
  std::vector<BatchOf> randomGroup(Held& state) {
    std::vector<BatchOf> group(1 + random_() % 3);
    for (BatchOf& batch : group) {
      const std::uint64_t kind = random_() % 10;
      if (kind == 0) {
        state.hard = {state.hard.term + 1, random_() % 4, state.base};
        batch.hard(state.hard.term, state.hard.voted_for, state.hard.commit);
      } else if (kind == 1) {
        state.value = std::to_string(random_());
        batch.meta("value", state.value);
      } else if (kind == 2) {
        const std::uint64_t kept = random_() % (state.log.size() + 1);
        state.log.resize(kept);
        batch.truncateFrom(state.last() + 1);
      } else if (kind == 3 && !state.log.empty()) {
        const std::uint64_t gone = 1 + random_() % state.log.size();
        state.log.erase(state.log.begin(), state.log.begin() + static_cast<std::ptrdiff_t>(gone));
        state.base += gone;
        batch.compactTo(state.base);
      } else {
        for (std::uint64_t n = 1 + random_() % 4; n > 0; --n) {
          const std::size_t size = random_() % 12 == 0 ? random_() % 50'000 : random_() % 900;
          state.log.push_back(
              {state.last() + 1, ++term_, std::string(size, static_cast<char>('a' + term_ % 26))});
          batch.entry(state.log.back());
        }
      }
    }
    return group;
  }
  bool transact(const std::vector<BatchOf>& group) {
    journal_->begin();
    try {
      for (const BatchOf& batch : group) journal_->apply(Batch(batch.raw(), 1));
      journal_->commit();
      return true;
    } catch (const Error& e) {
      journal_->rollback();
      if (e.status() != CK_NO_SPACE) throw;
      return false;
    }
  }
  Held read(const Journal::Opened& opened) {
    Held state;
    state.hard = opened.verdict.hard;
    state.value = journal_->metaGet("value").value_or("");
    state.base = opened.shape.empty() ? states_.back().last() : opened.shape.first() - 1;
    for (std::uint64_t next = opened.shape.first(); next != 0 && next <= opened.shape.last();) {
      const auto slice = journal_->read(next, opened.shape.last() + 1, 1 << 20);
      for (const ck_log_entry& e : slice->entries)
        state.log.push_back({e.index, e.term, std::string(view(e.data)), e.type, e.flags});
      next += slice->entries.size();
    }
    return state;
  }

  std::mt19937_64 random_;
  const Values values_;
  fs::path directory_;
  std::unique_ptr<Journal> journal_;
  std::vector<Held> states_{Held()};
  mutable std::mutex mutex_;  // of states_, which the log's own thread may ask for
  std::uint64_t term_ = 0;
  bool ended_ = false;
};

constexpr int roundsOfALife = 25;

// One round in `unsaltedEvery` finds the folder in format 4, and migrates it while power may be lost. `bare`
// counts the starts that had look-alikes outside of any frame.
void live(std::uint64_t seed, Values values, int unsaltedEvery, int& bare) {
  TempFolder directory(contract::memoryFolder());
  std::mt19937_64 random(seed);
  JournalLife life(seed, values);
  fs::path data = directory.path() / "0";
  fs::create_directory(data);
  for (int round = 1; round <= roundsOfALife; ++round) {
    SCOPED_TRACE("seed " + std::to_string(seed) + ", round " + std::to_string(round));
    const fs::path image = directory.path() / std::to_string(round);
    const bool powerIsLost = random() % 3 != 0, isUnsalted = round % unsaltedEvery == 0;
    if (isUnsalted) rewriteInFormat(data / "store", 4);
    {
      VolatileDisk disk(data);
      ASSERT_NO_FATAL_FAILURE(life.begin(data / "store"));
      bare += hasBareLookAlikes(data / "store") ? 1 : 0;
      std::vector<Held> left;
      const std::uint64_t changes = isUnsalted ? 20 : 120;
      if (powerIsLost)
        disk.losePowerAt(1 + random() % changes, image, random(), [&] { left = life.states(); });
      life.migrate();
      for (int i = 0; i < 40 && !disk.hasLostPower() && !life.ended(); ++i)
        ASSERT_NO_FATAL_FAILURE(life.step(disk));
      life.end();
      if (!disk.hasLostPower()) continue;
      life.remember(std::move(left));
    }
    fs::remove_all(data);
    data = image;
  }
}

TEST(RandomJournal, HoldsWhatItAcknowledgedThroughEverything) {
  constexpr int seeds = 4;
  for (const int every : {2, roundsOfALife / 2, roundsOfALife + 1}) {
    SCOPED_TRACE("format 4 in one round of " + std::to_string(every));
    int bare = 0;
    for (int seed = 1; seed <= seeds; ++seed)
      ASSERT_NO_FATAL_FAILURE(
          live(static_cast<std::uint64_t>(100 * every + seed), Values::AlsoLookAlikes, every, bare));
    EXPECT_GT(bare, seeds * roundsOfALife / 4);
  }
}

TEST(RandomJournal, ForgetsATransactionGivenUpBehindOneThatOnlyTheDatabaseVouchedFor) {
  int bare = 0;
  live(2312, Values::Plain, roundsOfALife + 1, bare);
  EXPECT_EQ(bare, 0);
}

}  // namespace
}  // namespace clusterkit::sqlite
