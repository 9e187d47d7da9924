// A database in memory that outlives its store, and a fixture with the SDK's store on it.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <clusterkit/key_value/records.hpp>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "contract/store/store_under_test.hpp"

namespace clusterkit::key_value {

using contract::BatchOf;
using contract::Entry;
using contract::StoreUnderTest;
using Records = std::map<std::string, std::string, std::less<>>;

struct FakeData {
  std::mutex mutex;  // held by each write and scan
  Records records;
  std::atomic<ck_status> writeFails{CK_OK}, scanFails{CK_OK};
  std::atomic<bool> failedWriteTakesEffect{false}, openFindsDamageOnce{false};
  std::atomic<std::uint64_t> writes{0}, largestWrite{0}, opens{0}, closes{0};  // failed ones count, too
  std::atomic<std::int64_t> pages{0};                                          // its own option
};

class OnFakeDatabase : public testing::Test {
 protected:
  OnFakeDatabase();
  void TearDown() override { stop(); }

  std::unique_ptr<StoreUnderTest> another(StoreUnderTest::Options options = {}) const;
  // Starts a store, after stopping the previous one if there is one.
  StoreUnderTest::Opened start(StoreUnderTest::Options options = {});
  void stop();
  void write(const BatchOf& batch);  // Returns when the batch is durable.
  void append(std::uint64_t first, std::uint64_t last, std::uint64_t term);
  // Submits batches until the store refuses one, and returns that status.
  ck_status submitUntilRefused();
  std::size_t count(const Range& range);
  std::filesystem::path markFile() const { return directory->path() / "store-fake/high-water"; }

  FakeData data;
  std::unique_ptr<contract::TempFolder> directory =
      std::make_unique<contract::TempFolder>(contract::memoryFolder());
  std::unique_ptr<StoreUnderTest> store;
};

// Returns snapshot data of `size` bytes in which no two chunks are equal.
std::string stateOf(std::size_t size, std::uint64_t seed = 0);

}  // namespace clusterkit::key_value
