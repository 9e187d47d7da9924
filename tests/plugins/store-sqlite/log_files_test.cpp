// The log in files of its own: what it does with its room, and with damage.
#include <gmock/gmock.h>

#include "log_frames.hpp"
#include "reopened_store.hpp"
#include "support/sampling.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit::sqlite {
namespace {

namespace fs = std::filesystem;
using contract::BatchOf;
using contract::StoreUnderTest;

// Every restart finds the directory in the format of the parameter.
class LogInFiles : public Reopen, public testing::WithParamInterface<int> {
 protected:
  StoreUnderTest::Opened restart() {
    if (store) stopInFormat(GetParam());
    return start();
  }
  void expectWhole(std::uint64_t first, std::uint64_t last) {
    const auto opened = restart();
    ASSERT_EQ(opened.status, CK_OK) << opened.error;
    EXPECT_FALSE(opened.repairing());
    EXPECT_EQ(opened.image.first_index, first);
    EXPECT_EQ(opened.image.last_index, last);
  }
  void appendLarge(std::uint64_t index, std::size_t size) {
    ASSERT_EQ(store->submit(BatchOf().entry(index, 1, std::string(size, 'x'))), CK_OK);
  }
  std::uintmax_t room() const {
    std::uintmax_t all = 0;
    for (const auto& file : fs::directory_iterator(storeFolder() / "log")) all += file.file_size();
    return all;
  }
  std::string segment() const { return test::readFile(storeFolder() / "log" / "segment-1"); }
  void write(std::uint64_t offset, const std::string& bytes) const {
    std::fstream file(storeFolder() / "log" / "segment-1", std::ios::in | std::ios::out | std::ios::binary);
    file.seekp(static_cast<std::streamoff>(offset));
    file << bytes;
  }
};
INSTANTIATE_TEST_SUITE_P(, LogInFiles, testing::Values(4, 6),
                         [](const auto& p) { return "InFormat" + std::to_string(p.param); });

TEST_P(LogInFiles, CompactionsGiveTheirRoomToWhatFollows) {
  ASSERT_EQ(restart().status, CK_OK);
  std::uint64_t last = 0;
  for (int round = 1; round <= 12; ++round) {
    for (int i = 0; i < 60; ++i) appendLarge(++last, 100'000);
    appendLarge(++last, 7 << 20);  // in a file of its size
    ASSERT_TRUE(store->allDurable());
    ASSERT_EQ(store->snapshot(last - 5, 1, "state"), CK_OK);
    ASSERT_EQ(store->submit(BatchOf().compactTo(last - 5)), CK_OK);
    ASSERT_TRUE(store->allDurable());
    store->meta("none");  // behind it the room is released
    store->meta("none");
    EXPECT_LE(room(), 16u << 20) << round;
  }
  expectWhole(last - 4, last);
}

TEST_P(LogInFiles, AnEntryLargerThanAFileGetsOneOfItsSize) {
  ASSERT_EQ(restart().status, CK_OK);
  appendLarge(1, 100);
  appendLarge(2, 9 << 20);
  appendLarge(3, 3 << 20);
  ASSERT_TRUE(store->allDurable());
  expectWhole(1, 3);
  EXPECT_EQ(store->read(2, 3).entries.at(0).bytes.size(), std::size_t{9} << 20);
}

TEST_P(LogInFiles, WhatWasCutAwayStaysAway) {
  ASSERT_EQ(restart().status, CK_OK);
  appendDurably(1, 30, 1);
  ASSERT_EQ(store->submit(BatchOf().truncateFrom(11)), CK_OK);
  ASSERT_TRUE(store->allDurable());
  expectWhole(1, 10);
  appendDurably(11, 12, 2);
  expectWhole(1, 12);
  EXPECT_EQ(store->termAt(11), 2u);
  EXPECT_EQ(store->termAt(10), 1u);
}

// One bit in turn in every byte of the frames' heads, and in their bodies in short steps.
TEST_P(LogInFiles, ADamagedByteIsFoundAndNoWrongEntryIsServed) {
  ASSERT_EQ(restart().status, CK_OK);
  appendOneByOne(1, 12, 1);
  ASSERT_EQ(store->submit(BatchOf().hard(7, 3, 12)), CK_OK);
  ASSERT_TRUE(store->allDurable());
  stopInFormat(GetParam());
  const fs::path whole = folder.path() / "whole";
  fs::copy(storeFolder(), whole, fs::copy_options::recursive);
  const std::string bytes = segment();
  const std::vector<Frame> frames = framesOf(bytes);
  ASSERT_GT(frames.size(), 25u);
  std::size_t places = 0;
  for (const Frame& frame : frames)
    for (std::uint64_t at = 0; at < sizeof frame + frame.size; at += at < sizeof frame ? 13 : 7, ++places) {
      if (places % test::sampled(5U, 1U) != 0) continue;
      SCOPED_TRACE("frame at " + std::to_string(frame.offset) + ", byte " + std::to_string(at));
      const std::uint64_t offset = frame.offset + at;
      write(offset, std::string(1, static_cast<char>(bytes.at(offset) ^ 0x20)));
      const auto opened = restart();
      ASSERT_EQ(opened.status, CK_OK) << opened.error;
      EXPECT_TRUE(opened.repairing());
      EXPECT_EQ(opened.image.hard.term, 7u);
      EXPECT_EQ(opened.image.hard.voted_for, 3u);
      EXPECT_GE(opened.image.high_water_index, 12u);
      for (std::uint64_t i = 1; i <= opened.image.last_index; ++i)
        EXPECT_EQ(store->read(i, i + 1).entries.at(0).bytes, "entry " + std::to_string(i));
      store.reset();
      fs::remove_all(storeFolder());
      fs::copy(whole, storeFolder(), fs::copy_options::recursive);
      if (HasFailure()) return;
    }
  EXPECT_GT(places, 100u);
}

// Or the node would vote while its leader still counts on what is lost.
TEST_P(LogInFiles, DamageIsFoundWithoutTheMarkToo) {
  ASSERT_EQ(restart().status, CK_OK);
  appendOneByOne(1, 12, 1);
  stopInFormat(GetParam());
  const std::vector<Frame> frames = framesOf(segment());
  const Frame& sixth =
      *std::find_if(frames.begin(), frames.end(), [](const Frame& f) { return f.first == 6; });
  write(sixth.offset, "damage");
  fs::remove(storeFolder() / "high-water");
  const auto opened = restart();
  EXPECT_TRUE(opened.repairing());
  EXPECT_EQ(opened.image.last_index, 5u);
  EXPECT_EQ(opened.image.high_water_index, 12u);
  EXPECT_TRUE(fs::exists(storeFolder() / "log" / "segment-1.damaged"))
      << "what was dropped is kept for people";

  appendDurably(6, 9, 2);
  EXPECT_TRUE(restart().repairing()) << "a restart does not make it whole";
  appendDurably(10, 13, 2);
  expectWhole(1, 13);
  EXPECT_EQ(store->read(6, 7).entries.at(0).term, 2u);
}

// The database has not lost what it knows of the entries that replaced them.
TEST_P(LogInFiles, EntriesThatCameBackByDamageAreNotTakenForThoseThatWereCommitted) {
  for (const std::uint64_t snapshot : {5u, 8u}) {
    SCOPED_TRACE(snapshot);
    store.reset();
    fs::remove_all(storeFolder());
    ASSERT_EQ(restart().status, CK_OK);
    appendOneByOne(1, 10, 1);
    BatchOf instead;
    instead.truncateFrom(6);
    for (std::uint64_t i = 6; i <= 10; ++i) instead.entry(i, 2, "instead");
    ASSERT_EQ(store->submit(instead), CK_OK);
    ASSERT_EQ(store->submit(BatchOf().hard(2, 1, 10)), CK_OK);
    ASSERT_EQ(store->snapshot(snapshot, snapshot < 6 ? 1 : 2, "state"), CK_OK);
    ASSERT_EQ(store->submit(BatchOf().compactTo(3)), CK_OK);
    ASSERT_TRUE(store->allDurable());
    stopInFormat(GetParam());
    const std::vector<Frame> frames = framesOf(segment());
    const auto cut = std::find_if(frames.rbegin(), frames.rend(),
                                  [](const Frame& f) { return f.kind == FrameKind::Cut && f.first == 6; });
    ASSERT_NE(cut, frames.rend());
    write(cut->offset, "damage");
    const auto opened = restart();
    ASSERT_EQ(opened.status, CK_OK) << opened.error;
    EXPECT_TRUE(opened.repairing());
    EXPECT_EQ(opened.image.hard.term, 2u);
    EXPECT_LE(opened.image.hard.commit, snapshot);
    EXPECT_EQ(opened.image.last_index, snapshot < 6 ? 10u : 0u) << "the log must agree with the snapshot";
  }
}

TEST_P(LogInFiles, MissingFilesAreRepairing) {
  ASSERT_EQ(restart().status, CK_OK);
  appendDurably(1, 12, 1);
  stopInFormat(GetParam());
  fs::remove_all(storeFolder() / "log");
  const auto opened = restart();
  ASSERT_EQ(opened.status, CK_OK) << opened.error;
  EXPECT_TRUE(opened.repairing());
  EXPECT_EQ(opened.image.high_water_index, 12u);
}

}  // namespace
}  // namespace clusterkit::sqlite
