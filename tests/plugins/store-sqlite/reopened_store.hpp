// A store whose data folder outlives it, and what tests do to the folder in between.
#pragma once

#include <gtest/gtest.h>
#include <sqlite3.h>

#include <filesystem>
#include <map>
#include <memory>
#include <string>

#include "contract/store/store_under_test.hpp"
#include "old_formats.hpp"

namespace clusterkit::sqlite {

class Reopen : public testing::Test {
 protected:
  contract::StoreUnderTest::Opened start() {
    store = std::make_unique<contract::StoreUnderTest>("sqlite", folder.path());
    return store->open();
  }
  void appendDurably(std::uint64_t first, std::uint64_t last, std::uint64_t term) {
    contract::BatchOf batch;
    for (std::uint64_t i = first; i <= last; ++i) batch.entry(i, term, "entry " + std::to_string(i));
    ASSERT_EQ(store->submit(batch), CK_OK);
    ASSERT_TRUE(store->allDurable());
  }
  // A start that finds damage: what is left ends at `last`, and is whole again at `highWater`.
  void expectRepairing(std::uint64_t last, std::uint64_t highWater) {
    const auto opened = start();
    ASSERT_EQ(opened.status, CK_OK) << opened.error;
    EXPECT_TRUE(opened.repairing());
    EXPECT_EQ(opened.image.last_index, last);
    EXPECT_EQ(opened.image.high_water_index, highWater);
  }
  // Each in a transaction of its own.
  void appendOneByOne(std::uint64_t first, std::uint64_t last, std::uint64_t term) {
    for (std::uint64_t i = first; i <= last; ++i) appendDurably(i, i, term);
  }
  void stopInFormat(int format, RowLayout layout = {}) {
    ASSERT_EQ(store->stop(), CK_OK);
    store.reset();
    rewriteInFormat(storeFolder(), format, layout);
  }
  std::filesystem::path storeFolder() const { return folder.path() / "store"; }
  // Of a data folder whose store is open; lies inside it.
  static std::filesystem::path copyWithoutWal(const std::filesystem::path& data) {
    const auto copy = data / "copy";
    std::filesystem::create_directory(copy);
    std::filesystem::copy(data / "store", copy / "store", std::filesystem::copy_options::recursive);
    std::filesystem::remove(copy / "store" / "store.db-wal");
    return copy;
  }
  std::size_t snapshotFiles() const {
    const auto files = std::filesystem::directory_iterator(storeFolder() / "snapshots");
    return static_cast<std::size_t>(std::distance(begin(files), end(files)));
  }
  // Those that have their final name, by the index that it begins with.
  std::map<std::uint64_t, std::filesystem::path> snapshots() const {
    std::map<std::uint64_t, std::filesystem::path> files;
    for (const auto& f : std::filesystem::directory_iterator(storeFolder() / "snapshots"))
      if (f.path().extension() == ".snap" || f.path().extension() == ".db")
        files.emplace(std::stoull(f.path().filename().string(), nullptr, 16), f.path());
    return files;
  }
  // Statements of the test's own on a store that is closed.
  void alter(const std::string& sql) {
    sqlite3* db = nullptr;
    ASSERT_EQ(sqlite3_open((storeFolder() / "store.db").c_str(), &db), SQLITE_OK);
    char* error = nullptr;
    EXPECT_EQ(sqlite3_exec(db, sql.c_str(), nullptr, nullptr, &error), SQLITE_OK) << error;
    sqlite3_close(db);
  }

  contract::TempFolder folder;
  std::unique_ptr<contract::StoreUnderTest> store;
};

}  // namespace clusterkit::sqlite
