// A folder takes a newer format when the feature level rises: whatever happens on the way, nothing is lost.
#include <gmock/gmock.h>

#include "look_alikes.hpp"
#include "store_model.hpp"
#include "support/sampling.hpp"
#include "volatile_disk.hpp"

namespace clusterkit::sqlite {
namespace {

namespace fs = std::filesystem;
using contract::BatchOf;
using contract::StoreUnderTest;
using contract::TempFolder;

// Kinds of StoreUnderTest, and the formats that they write.
struct Rise {
  std::string from, to;
  std::uint64_t oldFormat, newFormat;
};
std::ostream& operator<<(std::ostream& out, const Rise& rise) {
  return out << "From" << rise.oldFormat << "To" << rise.newFormat;
}

class FormatUpgrade : public testing::TestWithParam<Rise> {
 protected:
  static constexpr std::uint64_t first = 21, last = 60;

  // A folder as a version of the lower level leaves it.
  void SetUp() override {
    fs::create_directory(old);
    StoreUnderTest store(GetParam().from, old);
    ASSERT_EQ(store.open().status, CK_OK);
    for (std::uint64_t i = 1; i <= last; ++i)
      ASSERT_EQ(store.submit(BatchOf().entry(i, 1, "entry " + std::to_string(i))), CK_OK);
    ASSERT_EQ(store.submit(BatchOf().hard(3, 2, 55).meta("name", "value")), CK_OK);
    ASSERT_EQ(store.snapshot(30, 1, "state at 30"), CK_OK);
    ASSERT_EQ(store.submit(BatchOf().compactTo(first - 1)), CK_OK);
    ASSERT_EQ(store.stop(), CK_OK);
  }
  fs::path freshCopy() const {
    fs::remove_all(data);
    fs::remove_all(image);
    fs::copy(old, data, fs::copy_options::recursive);
    return data;
  }
  static std::uint64_t formatOf(const fs::path& where) {
    return StoreUnderTest("sqlite", where).open().image.format;
  }
  static bool hasSalts(const fs::path& where) {
    return std::ranges::any_of(segmentsIn(where / "store"), [](const std::string& bytes) {
      const auto header = parseFrame(bytes, 0);
      return header && useOf(*header).salt != 0;
    });
  }
  // The older version opens it, or refuses it by its format; it never misreads it.
  static void expectOldOrNew(const fs::path& where) {
    const std::uint64_t format = formatOf(where);
    EXPECT_THAT(format, testing::AnyOf(GetParam().oldFormat, GetParam().newFormat));
    EXPECT_FALSE(format == 4 && hasSalts(where));
  }
  // All is there; and more can be written, and is there too.
  static void expectWhole(const std::string& kind, const fs::path& where, std::uint64_t upto) {
    StoreUnderTest store(kind, where);
    const auto opened = store.open();
    ASSERT_EQ(opened.status, CK_OK) << opened.error;
    EXPECT_FALSE(opened.repairing());
    EXPECT_EQ(opened.image.hard.voted_for, 2u);
    EXPECT_EQ(opened.image.first_index, first);
    ASSERT_GE(opened.image.last_index, upto);
    EXPECT_EQ(store.meta("name"), "value");
    EXPECT_EQ(store.snapshotBytes(), "state at 30");
    const auto entries = store.read(first, last + 1).entries;
    ASSERT_EQ(entries.size(), last + 1 - first);
    EXPECT_EQ(entries.back().bytes, "entry " + std::to_string(last));
    ASSERT_EQ(store.submit(BatchOf().entry(opened.image.last_index + 1, 4, "after")), CK_OK);
    EXPECT_TRUE(store.allDurable());
    EXPECT_EQ(store.stop(), CK_OK);
  }

  TempFolder directory{contract::memoryFolder()};
  const fs::path old = directory.path() / "old", data = directory.path() / "data",
                 image = directory.path() / "image";
};
INSTANTIATE_TEST_SUITE_P(, FormatUpgrade,
                         testing::Values(Rise{"sqlite", "sqlite_unsalted", 3, 4},
                                         Rise{"sqlite", "sqlite_files", 3, 5},
                                         Rise{"sqlite_unsalted", "sqlite_files", 4, 5},
                                         Rise{"sqlite", "sqlite_databases", 3, 6},
                                         Rise{"sqlite_unsalted", "sqlite_databases", 4, 6},
                                         Rise{"sqlite_files", "sqlite_databases", 5, 6}),
                         testing::PrintToStringParamName());

TEST_P(FormatUpgrade, ADirectoryKeepsItsFormatUntilTheLevelHasRisen) {
  expectWhole(GetParam().from, freshCopy(), last);
  EXPECT_EQ(formatOf(data), GetParam().oldFormat);
  EXPECT_EQ(fs::exists(data / "store" / "log") && hasSalts(data), GetParam().oldFormat >= 5);
  expectWhole(GetParam().to, data, last + 1);
  EXPECT_EQ(formatOf(data), GetParam().newFormat);
  EXPECT_EQ(hasSalts(data), GetParam().newFormat >= 5);
  expectWhole(GetParam().from, data, last + 2);  // a start that replays its log passes the lower level again
  EXPECT_EQ(formatOf(data), GetParam().newFormat);
}

TEST_P(FormatUpgrade, PowerIsLostBeforeAnyChange) {
  std::uint64_t change = 1;
  for (bool reached = true; reached; change += test::sampled(3, 1))
    for (std::uint64_t seed = 1; reached && seed <= 3; ++seed) {
      SCOPED_TRACE("change " + std::to_string(change) + ", seed " + std::to_string(seed));
      std::uint64_t reportedDurable = 0;
      {
        VolatileDisk disk(freshCopy());
        StoreUnderTest store(GetParam().to, data);
        disk.losePowerAt(change, image, seed, [&] { reportedDurable = store.durable(); });
        ASSERT_EQ(store.open().status, CK_OK);
        ASSERT_EQ(store.submit(BatchOf().entry(last + 1, 4, "new")), CK_OK);
        ASSERT_TRUE(store.allDurable());
        ASSERT_EQ(store.stop(), CK_OK);
        reached = disk.hasLostPower();
      }
      if (!reached) break;
      expectOldOrNew(image);
      expectWhole(seed % 2 == 0 ? GetParam().from : GetParam().to, image, last + reportedDurable);
      if (HasFailure()) return;
    }
  EXPECT_GT(change, 20u);
}

TEST_P(FormatUpgrade, AnyOneChangeFails) {
  std::uint64_t change = 1;
  for (bool reached = true; reached; ++change) {
    SCOPED_TRACE("change " + std::to_string(change));
    std::uint64_t reportedDurable = 0;
    {
      VolatileDisk disk(freshCopy());
      StoreUnderTest store(GetParam().to, data);
      disk.failAt(change);
      if (store.open().status == CK_OK && store.submit(BatchOf().entry(last + 1, 4, "new")) == CK_OK)
        store.allDurable();
      reportedDurable = store.durable();
      store.stop();
      reached = disk.changes() >= change;
    }
    expectOldOrNew(data);
    expectWhole(GetParam().to, data, last + reportedDurable);
    EXPECT_EQ(formatOf(data), GetParam().newFormat);
    if (HasFailure()) return;
  }
  EXPECT_GT(change, 20u);
}

// The log stays as it was, and serves so.
TEST_P(FormatUpgrade, ADiskWithoutRoomForTheFilesHarmsNothing) {
  if (GetParam().oldFormat == 5) return;  // This upgrade creates no file.
  const auto needsRoom = [](VolatileDisk::Change kind, const std::string& path) {
    return kind == VolatileDisk::Change::write && path.find("/log/") != std::string::npos &&
           (GetParam().oldFormat == 3 || !path.ends_with("segment-1"));
  };
  const char* const event =
      GetParam().oldFormat == 3 ? "store_log_stays_in_database" : "store_log_stays_unsalted";
  for (const std::uint64_t change : {1u, 9u}) {
    VolatileDisk disk(freshCopy());
    StoreUnderTest store(GetParam().to, data);
    disk.fillAt(change, needsRoom);
    ASSERT_EQ(store.open().status, CK_OK);
    EXPECT_THAT(store.host().logged(), testing::ElementsAre(event));
    EXPECT_FALSE(fs::exists(data / "store" / (GetParam().oldFormat == 3 ? "log" : "log/segment-2")));
    ASSERT_EQ(store.submit(BatchOf().entry(last + 1, 4, "new")), CK_OK);
    EXPECT_TRUE(store.allDurable());
    EXPECT_EQ(store.stop(), CK_OK);
    disk.freeRoom();
    EXPECT_EQ(formatOf(data), GetParam().oldFormat);
    expectWhole(GetParam().to, data, last + 1);
    EXPECT_EQ(formatOf(data), GetParam().newFormat);
  }
}

TEST_P(FormatUpgrade, TheDiskIsFullFromAnyWriteOfTheDatabaseOn) {
  const auto needsRoom = [](VolatileDisk::Change kind, const std::string& path) {
    return kind == VolatileDisk::Change::write && path.find("store.db") != std::string::npos;
  };
  std::uint64_t change = 1;
  for (bool reached = true; reached; ++change) {
    SCOPED_TRACE("change " + std::to_string(change));
    {
      VolatileDisk disk(freshCopy());
      StoreUnderTest store(GetParam().to, data);
      disk.fillAt(change, needsRoom);
      ASSERT_EQ(store.open().status, CK_OK);
      reached = disk.full();
      disk.freeRoom();
      ASSERT_EQ(store.submit(BatchOf().entry(last + 1, 4, "new")), CK_OK);
      EXPECT_TRUE(store.allDurable());
      EXPECT_EQ(store.stop(), CK_OK);
    }
    expectOldOrNew(data);
    expectWhole(GetParam().to, data, last + 1);
    EXPECT_EQ(formatOf(data), GetParam().newFormat);
    if (HasFailure()) return;
  }
  EXPECT_GT(change, 4u);
}

}  // namespace
}  // namespace clusterkit::sqlite
