// A directory of an older format is read as it is, and takes the newest format with its first write. Whatever
// happens on the way, nothing is lost.
#include <gmock/gmock.h>

#include <format>

#include "contract/store/store_under_test.hpp"
#include "journal.hpp"
#include "old_formats.hpp"
#include "support/sampling.hpp"
#include "support/temp_dir.hpp"
#include "volatile_disk.hpp"

namespace clusterkit::sqlite {
namespace {

namespace fs = std::filesystem;
using contract::BatchOf;
using contract::StoreUnderTest;
using contract::TempFolder;
using testing::HasSubstr;

// Stored, Torn and Damaged begin with a directory that the release of that format wrote.
enum class Origin { Stored, Torn, Damaged, LookAlike, Long };
struct OldDirectory {
  Origin origin;
  int format;
};
std::ostream& operator<<(std::ostream& out, const OldDirectory& old) {
  constexpr const char* names[] = {"Stored", "Torn", "Damaged", "LookAlike", "Long"};
  return out << names[static_cast<int>(old.origin)] << "InFormat" << old.format;
}

void unpack(const OldDirectory& old, const fs::path& data) {
  const char* const release = old.format == 3 ? "902bc94" : old.format == 4 ? "cc25dd8" : "84f50ccd";
  const char* const name = old.origin == Origin::LookAlike ? "look-alike-folder" : "data-folder";
  const std::string command =
      std::format("tar -xzf '{}/{}/{}.tar.gz' -C '{}'", CLUSTERKIT_FORMATS_DIR, release, name, data.string());
  ASSERT_EQ(std::system(command.c_str()), 0);
}

// The log needs several commits to be copied. In files, its first segment is waste that nobody has released.
void writeLongLog(const fs::path& store) {
  Journal journal({store});
  journal.open();
  journal.begin();
  BatchOf batch;
  for (std::uint64_t i = 1; i <= 2500; ++i) batch.entry(i, 1, std::to_string(i) + std::string(4000, 'x'));
  journal.apply(Batch(batch.hard(3, 2, 2400).meta("name", "value").raw(), 1));
  IncomingSnapshot snapshot(SnapshotFolder(store / "snapshots"), 1,
                            {sizeof(ck_snap_meta), 0, 1200, 1, {}, 0, 0});
  snapshot.write("state at 1200");
  journal.install(snapshot.finish(), LogShape::LogAfterSnapshot::kept);
  journal.apply(Batch(BatchOf().compactTo(1105).raw(), 2));
  journal.commit();
  journal.acknowledge();
}

// Only the log itself then tells how much is lost, and the migration must not forget that.
void damageLogAndRemoveMark(const fs::path& store, int format) {
  fs::remove(store / "high-water");
  if (format == 3)
    return Database(store / "store.db")
        .run(
            "UPDATE log SET crc=crc+1 WHERE last=(SELECT last FROM log ORDER BY last DESC LIMIT 1 OFFSET 4)");
  File segment(store / "log" / "segment-1", File::Mode::readWrite);
  std::vector<Frame> frames = framesOf(segment.read(0, segment.size()));
  std::erase_if(frames, [](const Frame& frame) { return frame.kind != FrameKind::Entries; });
  segment.write(frames.at(frames.size() - 5).offset + sizeof(Frame), "damage");
}

// This is everything that a node can read from a store.
struct Contents {
  explicit Contents(const fs::path& data) {
    StoreUnderTest store("sqlite", data);
    opened = store.open();
    if (opened.status != CK_OK) throw std::runtime_error(opened.error);
    log = store.read(opened.image.first_index, opened.image.last_index + 1).entries;
    const std::vector<std::string> names = store.names().value();
    for (const std::string& name : names) values[name] = store.meta(name).value();
    snapshot = store.snapshotBytes().value();
    EXPECT_EQ(store.stop(), CK_OK);
  }

  StoreUnderTest::Opened opened;
  std::vector<contract::Entry> log;
  std::map<std::string, std::string> values;
  std::string snapshot;
};

class Migration : public testing::TestWithParam<OldDirectory> {
 protected:
  void SetUp() override {
    fs::create_directory(old);
    if (origin == Origin::Long) {
      writeLongLog(old / "store");
      rewriteInFormat(old / "store", format, {.entriesPerRow = 10});
    } else {
      ASSERT_NO_FATAL_FAILURE(unpack(GetParam(), old));
    }
    if (origin == Origin::Damaged) damageLogAndRemoveMark(old / "store", format);
    before.emplace(freshCopy());
    ASSERT_EQ(before->opened.repairing(), origin == Origin::Damaged);
    ASSERT_FALSE(before->log.empty());
    if (origin == Origin::Torn) addTornTail(old / "store", format);
  }
  fs::path freshCopy() const {
    fs::remove_all(data);
    fs::remove_all(image);
    fs::copy(old, data, fs::copy_options::recursive);
    return data;
  }
  static int formatOf(const fs::path& where) {
    return static_cast<int>(Database(where / "store" / "store.db").number("PRAGMA user_version"));
  }
  // Returns the files that hold data. The lock, the mark and the WAL change with every start.
  static std::map<fs::path, std::string> filesIn(const fs::path& where) {
    std::map<fs::path, std::string> files;
    for (const auto& file : fs::recursive_directory_iterator(where / "store")) {
      const fs::path name = file.path().filename();
      if (name == "lock" || name == "high-water" || name == "store.db-wal") continue;
      files[name] = file.is_directory() ? "" : test::readFile(file.path());
    }
    return files;
  }
  static bool isLarge() { return GetParam().origin >= Origin::LookAlike; }
  static std::uint64_t stride() { return test::sampled(isLarge() ? 13U : 3U, 1U); }
  BatchOf nextEntry(const Contents& contents) const {
    BatchOf batch;
    batch.entry(contents.opened.image.last_index + 1, contents.opened.image.last_term, "new");
    return batch;
  }
  // Expects all that the old directory had, and at least `added` further entries.
  Contents expectKept(const fs::path& where, std::uint64_t added) const {
    const Contents found(where);
    const ck_store_image &now = found.opened.image, &then = before->opened.image;
    EXPECT_EQ(now.flags, then.flags);
    EXPECT_EQ(std::tie(now.hard.term, now.hard.voted_for, now.hard.commit),
              std::tie(then.hard.term, then.hard.voted_for, then.hard.commit));
    EXPECT_EQ(now.high_water_index, std::max(then.high_water_index, now.last_index));
    EXPECT_EQ(found.values, before->values);
    EXPECT_TRUE(found.snapshot == before->snapshot);
    EXPECT_GE(now.last_index, then.last_index + added);
    EXPECT_TRUE(std::ranges::starts_with(found.log, before->log));
    for (std::size_t i = before->log.size(); i < found.log.size(); ++i) EXPECT_EQ(found.log[i].bytes, "new");
    return found;
  }
  // Expects that, and that the next start migrates the directory if that is still needed.
  void expectKeptAndWritable(const fs::path& where, std::uint64_t added) const {
    const Contents found = expectKept(where, added);
    EXPECT_THAT(found.opened.image.format, testing::AnyOf(format, Journal::newestFormat));
    StoreUnderTest store("sqlite", where);
    ASSERT_EQ(store.open().status, CK_OK);
    ASSERT_EQ(store.submit(nextEntry(found)), CK_OK);
    EXPECT_TRUE(store.allDurable());
    EXPECT_EQ(store.stop(), CK_OK);
    EXPECT_EQ(expectKept(where, added + 1).opened.image.format, Journal::newestFormat);
  }

  const Origin origin = GetParam().origin;
  const int format = GetParam().format;
  TempFolder directory{contract::memoryFolder()};
  const fs::path old = directory.path() / "old", data = directory.path() / "data",
                 image = directory.path() / "image";
  std::optional<Contents> before;
};
class IntactOldDirectory : public Migration {};

std::vector<OldDirectory> oldDirectories(std::initializer_list<Origin> origins) {
  std::vector<OldDirectory> all{{Origin::LookAlike, 4}};
  for (const Origin origin : origins)
    for (const int format : {3, 4, 5}) all.push_back({origin, format});
  return all;
}
INSTANTIATE_TEST_SUITE_P(, IntactOldDirectory,
                         testing::ValuesIn(oldDirectories({Origin::Stored, Origin::Torn, Origin::Long})),
                         testing::PrintToStringParamName());
INSTANTIATE_TEST_SUITE_P(, Migration,
                         testing::ValuesIn(oldDirectories({Origin::Stored, Origin::Torn, Origin::Long,
                                                           Origin::Damaged})),
                         testing::PrintToStringParamName());

TEST_P(IntactOldDirectory, IsUnchangedAfterEverythingWasRead) {
  EXPECT_EQ(expectKept(freshCopy(), 0).opened.image.format, format);
  EXPECT_TRUE(filesIn(data) == filesIn(old));
  EXPECT_EQ(expectKept(data, 0).log.size(), before->log.size());
}

TEST_P(IntactOldDirectory, MigratesWithTheFirstWriteOfAnyKind) {
  const ck_store_image& then = before->opened.image;
  const std::function<ck_status(StoreUnderTest&)> writes[] = {
      [&](auto& store) { return store.submit(nextEntry(*before)); },
      [&](auto& store) { return store.submit(BatchOf().hard(then.hard.term + 1, 0, then.hard.commit)); },
      [&](auto& store) { return store.submit(BatchOf().meta("new", "value")); },
      [&](auto& store) { return store.submit(BatchOf().truncateFrom(then.last_index + 1)); },
      [&](auto& store) { return store.submit(BatchOf().compactTo(then.snapshot.index)); },
      [&](auto& store) { return store.snapshot(then.last_index, then.last_term, "state"); }};
  for (const auto& write : writes) {
    SCOPED_TRACE(&write - writes);
    StoreUnderTest store("sqlite", freshCopy());
    ASSERT_EQ(store.open().status, CK_OK);
    ASSERT_EQ(write(store), CK_OK);
    ASSERT_TRUE(store.allDurable());
    EXPECT_EQ(store.read(then.last_index, then.last_index + 1).entries.at(0), before->log.back());
    ASSERT_EQ(store.stop(), CK_OK);
    const Contents found(data);
    EXPECT_EQ(found.opened.image.format, Journal::newestFormat);
    EXPECT_FALSE(found.opened.repairing());
    EXPECT_TRUE(std::ranges::contains(found.log, before->log.back()));
    EXPECT_EQ(Database(data / "store" / "store.db").number("SELECT count(*) FROM log"), 0);
  }
}

TEST_P(Migration, LosesNothingWhenPowerIsLostBeforeAnyChange) {
  std::uint64_t change = 1;
  for (bool reached = true; reached; change += stride())
    for (std::uint64_t seed = change; reached && seed < change + (isLarge() ? 1 : test::sampled(1U, 3U));
         ++seed) {
      SCOPED_TRACE("change " + std::to_string(change) + ", seed " + std::to_string(seed));
      std::uint64_t reportedDurable = 0;
      {
        VolatileDisk disk(freshCopy());
        StoreUnderTest store("sqlite", data);
        disk.losePowerAt(change, image, seed, [&] { reportedDurable = store.durable(); });
        ASSERT_EQ(store.open().status, CK_OK);
        ASSERT_EQ(store.submit(nextEntry(*before)), CK_OK);
        ASSERT_TRUE(store.allDurable());
        ASSERT_EQ(store.stop(), CK_OK);
        reached = disk.hasLostPower();
      }
      if (reached) expectKeptAndWritable(image, reportedDurable);
      if (HasFailure()) return;
    }
  EXPECT_GT(change, 20u);
}

// A failure is final, so the directory is as a kill at that change would leave it.
TEST_P(Migration, LosesNothingWhenAnyOneChangeFails) {
  std::uint64_t change = 1;
  for (bool reached = true; reached; change += stride()) {
    SCOPED_TRACE("change " + std::to_string(change));
    std::uint64_t reportedDurable = 0;
    {
      VolatileDisk disk(freshCopy());
      StoreUnderTest store("sqlite", data);
      disk.failAt(change);
      if (store.open().status == CK_OK && store.submit(nextEntry(*before)) == CK_OK) store.allDurable();
      reportedDurable = store.durable();
      store.stop();
      reached = disk.changes() >= change;
    }
    expectKeptAndWritable(data, reportedDurable);
    if (HasFailure()) return;
  }
  EXPECT_GT(change, 20u);
}

// A disk that fills up after the migration's commit is waited out like any other.
TEST_P(Migration, SaysSoAndLosesNothingWhenTheDiskIsFullFromAnyChangeOn) {
  const auto needsSpace = [](VolatileDisk::Change kind, const std::string& path) {
    if (kind == VolatileDisk::Change::make) return path.contains("/store/log") && !fs::exists(path);
    return kind == VolatileDisk::Change::write && (path.contains("/store/log") || path.contains("store.db"));
  };
  int refused = 0;
  bool reached = true;
  for (std::uint64_t change = 1; reached; change += stride()) {
    SCOPED_TRACE("change " + std::to_string(change));
    std::string error;
    std::uint64_t reportedDurable = 0;
    {
      VolatileDisk disk(freshCopy());
      StoreUnderTest store("sqlite", data, {{"space_retry", "2ms"}});
      disk.fillAt(change, needsSpace);
      error = store.open().error;
      if (error.empty()) {
        ASSERT_EQ(store.submit(nextEntry(*before)), CK_OK);
        const auto hasEnded = [&] { return store.durable() == 1 || store.host().fatals() == 1; };
        ASSERT_TRUE(store.host().runUntil(
            [&] { return hasEnded() || std::ranges::contains(store.host().logged(), "store_disk_full"); }));
        reached = disk.full();
        disk.freeRoom();
        ASSERT_TRUE(store.host().runUntil(hasEnded));
        if (store.host().fatals() == 1) error = store.durableErrors().at(0).msg;
      }
      reportedDurable = store.durable();
      EXPECT_EQ(store.stop(), CK_OK);
    }
    EXPECT_EQ(formatOf(data), error.empty() ? Journal::newestFormat : format);
    if (!error.empty()) {
      ++refused;
      EXPECT_THAT(error, HasSubstr(std::format("no space to migrate the data from format {} to 6", format)));
      EXPECT_EQ(fs::exists(data / "store" / "log"), format != 3) << "a partial copy must free its space";
      EXPECT_TRUE(origin == Origin::Damaged || filesIn(data) == filesIn(old));
    }
    expectKeptAndWritable(data, reportedDurable);
    if (HasFailure()) return;
  }
  EXPECT_GT(refused, 0);
}

}  // namespace
}  // namespace clusterkit::sqlite
