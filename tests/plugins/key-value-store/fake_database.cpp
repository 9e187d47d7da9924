#include "fake_database.hpp"

#include <algorithm>
#include <clusterkit/key_value_store.hpp>
#include <iterator>
#include <utility>

namespace clusterkit::key_value {

namespace {

FakeData* present = nullptr;

class FakeDatabase : public KeyValueDatabase {
 public:
  static constexpr ck_option options[] = {option("pages", CK_TYPE_INT, "7", "an option of its own"),
                                          endOfOptions};

  explicit FakeDatabase(const Setup& setup) { data_.pages = setup.config.num("pages"); }

  void open(const std::filesystem::path& directory) override {
    ++data_.opens;
    EXPECT_TRUE(std::filesystem::is_directory(directory));
    if (data_.openFindsDamageOnce.exchange(false)) throw Error(CK_CORRUPT, "a torn page");
  }
  void write(const Changes& changes) override {
    ++data_.writes;
    const std::lock_guard lock(data_.mutex);
    const ck_status failure = data_.writeFails;
    if (failure == CK_OK || data_.failedWriteTakesEffect) apply(changes);
    if (failure != CK_OK) throw Error(failure, "the write fails");
  }
  void scan(std::string_view from, std::string_view to, const Visitor& each) override {
    const std::lock_guard lock(data_.mutex);
    if (data_.scanFails != CK_OK) throw Error(data_.scanFails, "the scan fails");
    auto at = data_.records.lower_bound(from);
    while (at != data_.records.end() && at->first < to && each(at->first, at->second)) ++at;
  }
  void close() noexcept override { ++data_.closes; }

 private:
  void apply(const Changes& changes) {
    for (const Range& range : changes.erased) {
      ASSERT_LT(range.from, range.to);
      data_.records.erase(data_.records.lower_bound(range.from), data_.records.lower_bound(range.to));
    }
    std::uint64_t size = 0;
    for (const auto& put : changes.puts) size += (data_.records[put.first] = put.second).size();
    data_.largestWrite = std::max<std::uint64_t>(data_.largestWrite, size);
  }

  FakeData& data_ = *present;
};

}  // namespace

OnFakeDatabase::OnFakeDatabase() { present = &data; }

std::unique_ptr<StoreUnderTest> OnFakeDatabase::another(StoreUnderTest::Options options) const {
  options.emplace("space_retry", "1ms");
  const contract::PluginFile thisProgram("", "fake");
  return std::make_unique<StoreUnderTest>(thisProgram, directory->path(), std::move(options));
}

StoreUnderTest::Opened OnFakeDatabase::start(StoreUnderTest::Options options) {
  stop();
  store = another(std::move(options));
  return store->open();
}

void OnFakeDatabase::stop() {
  if (!store) return;
  EXPECT_EQ(store->stop(), CK_OK);
  EXPECT_THAT(store->host().faults(), testing::IsEmpty());
  EXPECT_EQ(data.closes, data.opens);
  store.reset();
}

void OnFakeDatabase::write(const BatchOf& batch) {
  ASSERT_EQ(store->submit(batch), CK_OK);
  ASSERT_TRUE(store->allDurable());
}

void OnFakeDatabase::append(std::uint64_t first, std::uint64_t last, std::uint64_t term) {
  BatchOf batch;
  for (std::uint64_t i = first; i <= last; ++i) batch.entry(i, term, "entry " + std::to_string(i));
  write(batch);
}

ck_status OnFakeDatabase::submitUntilRefused() {
  ck_status status = CK_OK;
  store->host().runUntil([&] { return (status = store->submit(BatchOf())) != CK_OK; });
  return status;
}

std::size_t OnFakeDatabase::count(const Range& range) {
  const std::lock_guard lock(data.mutex);
  return static_cast<std::size_t>(
      std::distance(data.records.lower_bound(range.from), data.records.lower_bound(range.to)));
}

std::string stateOf(std::size_t size, std::uint64_t seed) {
  std::string bytes(size, 's');
  for (std::size_t i = 0; i < size; i += 997) bytes[i] = static_cast<char>(seed + i / 997 % 251);
  return bytes;
}

}  // namespace clusterkit::key_value

CK_KEY_VALUE_STORE(clusterkit::key_value::FakeDatabase, "fake", "1.0", "A database in memory, with faults");
