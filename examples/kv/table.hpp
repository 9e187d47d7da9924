// The data of one server: keys by partition, each with its version, in memory. All functions may be called
// from any thread.
#pragma once

#include <clusterkit/sharded_store.hpp>
#include <map>
#include <mutex>
#include <string>

std::uint32_t partitionNumber(const std::string& id);  // Returns 7 for "partition-7".

class Table {
 public:
  using Values = std::map<std::string, clusterkit::VersionedValue>;

  // Keeps the value if its version is higher.
  void keep(std::uint32_t partition, const std::string& key, const clusterkit::VersionedValue& value);
  std::optional<clusterkit::VersionedValue> read(std::uint32_t partition, const std::string& key);
  void drop(std::uint32_t partition);

  Values valuesOf(std::uint32_t partition);
  std::size_t keyCount();  // Deleted keys are not counted.

  // These convert a partition to and from the JSON in which /kv/migrate passes it to another server.
  static std::string asJson(std::uint32_t partition, const Values& values);
  void addJson(const std::string& json);

 private:
  std::mutex mutex_;
  std::map<std::uint32_t, Values> partitions_;  // guarded by mutex_
};
