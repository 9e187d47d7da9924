// A sink with its backlog, on a disk that the test fills, damages and stops.
#include <numeric>

#include "events/missing_sinks.hpp"
#include "hook_sink_fixture.hpp"

namespace clusterkit::test {
namespace {

struct DiskContent {
  std::map<std::string, std::string> files;
  std::uint64_t capacity = std::uint64_t{1} << 40, usedByOthers = 0;
  int writeError = 0, readError = 0, writes = 0;

  std::uint64_t available() const {
    std::uint64_t used = usedByOthers;
    for (const auto& [file, bytes] : files) used += bytes.size();
    return capacity - used;
  }
};

class MemoryDisk final : public BacklogDisk {
 public:
  explicit MemoryDisk(DiskContent& disk) : disk_(disk) {}
  std::map<std::string, std::uint64_t> list() override {
    std::map<std::string, std::uint64_t> sizes;
    for (const auto& [file, bytes] : disk_.files) sizes[file] = bytes.size();
    return sizes;
  }
  std::string read(const std::string& file) override {
    if (disk_.readError != 0) throw std::system_error(disk_.readError, std::generic_category());
    return disk_.files.at(file);
  }
  void write(const std::string& file, std::string_view bytes) override {
    if (disk_.writeError != 0) throw std::system_error(disk_.writeError, std::generic_category());
    ++disk_.writes;
    disk_.files[file] = bytes;
  }
  void remove(const std::string& file) override { disk_.files.erase(file); }
  std::filesystem::space_info space() override { return {disk_.capacity, 0, disk_.available()}; }

 private:
  DiskContent& disk_;
};

class Backlog : public HookSinkTest, public Workers {
 protected:
  static constexpr std::size_t kLarge = 40'000;

  Backlog() {
    history_ = History(20);
    initial_ = SinkCursor();
    editFacts([](ClusterFacts& facts) { facts.eventsRetain = 20; });
  }
  void editFacts(const std::function<void(ClusterFacts&)>& edit) {
    auto facts = std::make_shared<ClusterFacts>(*history_.state.facts);
    edit(*facts);
    history_.state.facts = facts;
  }
  bool tryRun(Task work) override {
    if (!hangs_) return workers_.tryRun(std::move(work));
    hanging_ = std::move(work);
    return true;
  }
  void boot(std::uint64_t limit = 1 << 30) {
    if (sink_) initial_ = cursors_->stored;
    backlog_ = std::make_shared<SinkBacklog>(SinkBacklog::Parts{loop_, *this, log_, metrics_}, "audit",
                                             std::make_unique<MemoryDisk>(disk_), limit);
    backlog_->onState(history_.state, {});
    start();
  }
  void publish(SinkBacklog::Events events = {}) {
    backlog_->onState(history_.state, events);
    tell();
  }
  void write(int count, std::size_t keyBytes = 1) {
    for (int i = 0; i < count; ++i) {
      history_.value(std::string(keyBytes, 'k'));
      publish();
    }
  }
  void drain() {
    for (scheduler_.runFor(1s); !port_->open.empty(); scheduler_.runFor(1ms)) port_->answer();
    scheduler_.runFor(2s);
  }
  static std::vector<std::uint64_t> range(std::uint64_t first, std::uint64_t last) {
    std::vector<std::uint64_t> seqs(last - first + 1);
    std::iota(seqs.begin(), seqs.end(), first);
    return seqs;
  }
  // Every event is either delivered or in the one gap, which is returned.
  Gap onlyGap() {
    EXPECT_EQ(port_->gaps.size(), 1U);
    EXPECT_EQ(sink_->status().recentGaps, 1U);
    const Gap gap = port_->gaps.at(0);
    EXPECT_EQ(sink_->status().recentGapEvents, range(gap.from.value, gap.to.value).size());
    auto expected = range(1, history_.state.nextEvent.value - 1);
    std::erase_if(expected, [&](std::uint64_t seq) { return seq >= gap.from.value && seq < gap.to.value; });
    EXPECT_EQ(port_->seen, expected);
    return gap;
  }

  DiskContent disk_;
  bool hangs_ = false;
  Task hanging_;
};

TEST_F(Backlog, WritesNothingForASinkThatKeepsUp) {
  boot();
  for (int i = 0; i < 100; ++i) {
    write(1);
    port_->answer();
  }
  EXPECT_EQ(disk_.writes, 0);
}

TEST_F(Backlog, DeliversEverythingInOrderAfterARestartAndThenFreesTheDisk) {
  batch_ = 50;
  boot();
  write(200, 1000);
  disk_.files["torn.new"] = "x";
  boot();
  write(100);
  EXPECT_FALSE(sink_->progress().value_or(SinkProgress{{}, {}, true}).idle);
  drain();
  EXPECT_EQ(port_->seen, range(1, 300));
  EXPECT_THAT(disk_.files, testing::IsEmpty());
}

TEST_F(Backlog, TakesNoSpaceForEventsThatTheFilterExcludes) {
  rules_.delivery.types = {"leader_change"};
  boot(1000);
  for (int i = 0; i < 3; ++i) {
    history_.leader();
    write(199);
  }
  EXPECT_EQ(disk_.files.size(), 1U);
  drain();
  EXPECT_THAT(port_->seen, testing::ElementsAre(1, 201, 401));
}

TEST_F(Backlog, FreesTheDiskWhenItEndsWithFilteredEvents) {
  rules_.delivery.types = {"leader_change"};
  boot();
  for (int i = 0; i < 3; ++i) history_.leader();
  write(10);
  ASSERT_FALSE(disk_.files.empty());
  drain();
  EXPECT_TRUE(disk_.files.empty());
}

TEST_F(Backlog, KeepsTheEventsOfACommandThatExceedsTheRetention) {
  boot();
  write(3);
  SharedEvents events;
  for (int i = 0; i < 100; ++i) events.push_back(findEvent(history_.state, history_.value("k")));
  publish(events);
  drain();
  EXPECT_EQ(port_->seen, range(1, 103));
}

TEST_F(Backlog, ReportsOnlyWhatASnapshotHasSkippedAsAGap) {
  boot();
  write(33);
  for (int i = 0; i < 100; ++i) history_.value("k");
  publish();
  write(50);
  drain();
  const Gap gap = onlyGap();
  EXPECT_EQ(std::pair(gap.from, gap.to), std::pair(EventSeq(34), EventSeq(113)));
}

TEST_F(Backlog, KeepsReplayedEventsThatLeaveTheState) {
  boot();
  write(30);
  drain();
  port_->seen.clear();
  sink_->replay(EventSeq(12), [](const Result<SinkStatus>&) {});
  write(50);
  drain();
  EXPECT_EQ(port_->seen, range(13, 80));
}

TEST_F(Backlog, DropsTheOldestEventsAtItsLimitAndSaysSoAtOnce) {
  boot(10'000);
  write(200, 100);
  EXPECT_LE(disk_.capacity - disk_.available(), 10'000U);
  EXPECT_THAT(sink_->status().backlogError, testing::HasSubstr("node.sink_backlog"));
  drain();
  EXPECT_LT(onlyGap().to.value, 150U);
}

TEST_F(Backlog, LeavesSpaceForTheLogAndGivesWayWhenTheLogGrows) {
  disk_.capacity = 4 << 20;
  boot();
  write(100, kLarge);
  EXPECT_GE(disk_.available(), 1U << 20);
  disk_.usedByOthers = 1 << 20;
  scheduler_.runFor(2s);
  EXPECT_GE(disk_.available(), 1U << 20);
  EXPECT_THAT(sink_->status().backlogError, testing::HasSubstr("the log needs the space"));
}

TEST_F(Backlog, SavesLaterWhatAFullDiskRefused) {
  boot();
  write(30);
  disk_.writeError = ENOSPC;
  write(70);
  EXPECT_THAT(sink_->status().backlogError, testing::HasSubstr("No space"));
  disk_.writeError = 0;
  scheduler_.runFor(2s);
  EXPECT_EQ(sink_->status().backlogError, "");
  boot();
  drain();
  EXPECT_EQ(port_->seen, range(1, 100));
}

TEST_F(Backlog, BoundsItsMemoryWhileTheDiskHangsOrFails) {
  hangs_ = true;
  boot();
  write(250, kLarge);
  EXPECT_EQ(sink_->status().backlogError, "") << "a burst is not a hang";
  scheduler_.runFor(5s);
  write(30);
  EXPECT_THAT(sink_->status().backlogError, testing::HasSubstr("too slow"));
  hangs_ = false;
  disk_.writeError = EROFS;
  hanging_();
  scheduler_.runFor(1ms);
  EXPECT_THAT(sink_->status().backlogError, testing::HasSubstr("Read-only"));
  EXPECT_LE(sink_->status().backlogBytes, ChunkStore::kMaxUnsavedBytes);
}

TEST_F(Backlog, RepeatsAFailedReadAndLosesOnlyADamagedFile) {
  boot();
  write(150, 1000);
  auto& [file, bytes] = *std::next(disk_.files.begin());
  const ChunkRange damaged = parseChunkName(file).value_or(ChunkRange());
  bytes[100] ^= 1;
  disk_.readError = EMFILE;
  drain();
  EXPECT_EQ(port_->seen, range(1, 1));
  disk_.readError = 0;
  drain();
  const Gap gap = onlyGap();
  EXPECT_EQ(std::pair(EventSeq(gap.from.value - 1), gap.to), std::pair(damaged.after, damaged.upTo));
}

TEST_F(Backlog, DoesNotDeliverEventsThatARestoreHasUndone) {
  boot();
  write(100);
  editFacts([](ClusterFacts& facts) {
    facts.earlier = {{facts.id, EventSeq(41)}};
    facts.id = ClusterId(2);
  });
  boot();
  drain();
  const Gap gap = onlyGap();
  EXPECT_EQ(std::pair(gap.from, gap.to), std::pair(EventSeq(41), EventSeq(80)));
}

class MissingSection : public Backlog {
 protected:
  // Starts the node without the sink's section, from what the roster has stored.
  void bootWithoutSection(std::optional<EventSeq> cursor = EventSeq()) {
    sink_.reset();
    backlog_ = std::make_shared<SinkBacklog>(SinkBacklog::Parts{loop_, *this, log_, metrics_}, "audit",
                                             std::make_unique<MemoryDisk>(disk_), 1 << 30);
    const BacklogSource source{[this](const std::string&) { return backlog_; },
                               [this](const std::string&) { std::exchange(backlog_, nullptr)->discard(); }};
    missing_.emplace(loop_, log_, source, [this] { roster_ = rosterText(missing_->entries()); });
    missing_->add(parseRoster(roster_).at(0));
    missing_->onState(history_.state, {}, true);
    missing_->setLocalCursor("audit", cursor);
  }
  void writeMeanwhile(int count, const std::string& key = "k") {
    for (int i = 0; i < count; ++i) {
      history_.value(key);
      missing_->onState(history_.state, {}, true);
      scheduler_.runFor(0s);
    }
  }
  MissingSink status() const { return missing_->statuses().at(0); }

  std::string roster_ = "audit every value_change key:k\n";
  std::optional<MissingSinks> missing_;
};

TEST_F(MissingSection, DeliversTheEarlierEventsAndThoseOfTheAbsenceWhenItReturns) {
  boot();
  write(100);
  bootWithoutSection();
  writeMeanwhile(100);
  EXPECT_EQ(std::pair(status().lag, status().hadUndelivered), std::pair(200UL, true));
  ASSERT_TRUE(missing_->release("audit"));
  boot();
  drain();
  EXPECT_EQ(port_->seen, range(1, 200));
  EXPECT_TRUE(port_->gaps.empty());
}

TEST_F(MissingSection, KeepsOnlyTheEventsOfItsFormerFilter) {
  bootWithoutSection();
  writeMeanwhile(50, "other");
  writeMeanwhile(50);
  EXPECT_FALSE(status().hadUndelivered);
  missing_.reset();
  boot();
  drain();
  EXPECT_EQ(port_->seen, range(51, 100));
}

TEST_F(MissingSection, ExpiresAfterAWeekOfRunningTimeAcrossRestartsAndLeavesAGap) {
  roster_ = "audit every missing=" + std::to_string((kMissingSinkRetention - 2h) / 1s) + ",0\n";
  bootWithoutSection();
  writeMeanwhile(100);
  scheduler_.runFor(1h);
  missing_.reset();
  backlog_.reset();
  scheduler_.runFor(24h * 30);  // The node is down.
  bootWithoutSection();
  EXPECT_EQ(status().secondsLeft, 3600U);
  scheduler_.runFor(1h);
  EXPECT_FALSE(disk_.files.empty());
  scheduler_.runFor(MissingSinks::kTimeStep + 1s);
  EXPECT_TRUE(disk_.files.empty());
  EXPECT_EQ(roster_, "");
  boot();
  drain();
  EXPECT_EQ(onlyGap().to, EventSeq(80));
}

TEST_F(MissingSection, StartsItsTimeAgainWhenTheStoredOneIsDamaged) {
  for (const char* damaged : {"missing=99999999999999,0", "missing=-5,0", "missing=x"}) {
    roster_ = "audit every " + std::string(damaged) + "\n";
    bootWithoutSection();
    EXPECT_EQ(roster_, "audit every missing=0,0\n");
  }
}

TEST_F(MissingSection, FollowsTheCursorOfTheLeaderThatStillDelivers) {
  const auto setSharedCursor = [this](std::uint64_t delivered) {
    history_.state.sinkCursors.set("audit", SinkCursor{EventSeq(delivered), {}}, delivered);
  };
  roster_ = "audit leader\n";
  setSharedCursor(0);
  history_.value("k");
  bootWithoutSection(std::nullopt);
  writeMeanwhile(99);
  EXPECT_TRUE(status().hadUndelivered && !disk_.files.empty());
  setSharedCursor(100);
  writeMeanwhile(1);
  scheduler_.runFor(2s);
  EXPECT_TRUE(!status().hadUndelivered && disk_.files.empty());
}

TEST_F(MissingSection, ReportsWhatAFullDiskMakesItDrop) {
  disk_.capacity = 8 << 20;
  bootWithoutSection();
  writeMeanwhile(250, std::string(kLarge, 'k'));
  EXPECT_THAT(status().backlogError, testing::HasSubstr("the disk is nearly full"));
  EXPECT_GE(disk_.available(), disk_.capacity / 4);
}

TEST_F(MissingSection, IsForgottenWhenItIsRetiredOrHasNeverStarted) {
  bootWithoutSection();
  writeMeanwhile(100);
  EXPECT_FALSE(missing_->retire("other", ""));
  EXPECT_TRUE(missing_->retire("audit", ""));
  scheduler_.runFor(0s);
  EXPECT_TRUE(disk_.files.empty() && missing_->entries().empty());
  bootWithoutSection(std::nullopt);
  EXPECT_FALSE(missing_->has("audit"));
}

}  // namespace
}  // namespace clusterkit::test
