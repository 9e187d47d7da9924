// The data of one server, in memory. All functions may be called from any thread.
#pragma once
#include <clusterkit/sharded_store.hpp>
#include <iomanip>
#include <map>
#include <mutex>
#include <sstream>

using clusterkit::VersionedValue;

class Table {
 public:
  void keep(std::uint32_t partition, const std::string& key, const VersionedValue& value) {
    const std::lock_guard lock(mutex_);
    VersionedValue& present = partitions_[partition][key];
    if (value.version > present.version) present = value;  // This includes tombstones.
  }
  std::optional<VersionedValue> read(std::uint32_t partition, const std::string& key) {
    const std::lock_guard lock(mutex_);
    const auto& values = partitions_[partition];
    const auto found = values.find(key);
    return found != values.end() ? std::optional(found->second) : std::nullopt;
  }
  void drop(std::uint32_t partition) {
    const std::lock_guard lock(mutex_);
    partitions_.erase(partition);
  }

  // Serializes a partition for another server: the number of keys, then one line for each.
  std::string save(std::uint32_t partition) {
    const std::lock_guard lock(mutex_);
    const auto& values = partitions_[partition];
    std::ostringstream text;
    text << values.size() << "\n";
    for (const auto& [key, value] : values) {
      const auto& [epoch, number, writer] = value.version;
      text << std::quoted(key) << " " << epoch << " " << number << " " << std::quoted(writer) << " "
           << value.bytes.has_value() << " " << std::quoted(value.bytes.value_or("")) << "\n";
    }
    return text.str();
  }
  // Merges the output of save(). Returns false if the text is truncated.
  bool load(std::uint32_t partition, const std::string& saved) {
    std::istringstream text(saved);
    std::size_t count = 0;
    for (text >> count; text && count > 0; --count) {
      std::string key, bytes;
      VersionedValue value;
      auto& [epoch, number, writer] = value.version;
      bool exists = false;
      text >> std::quoted(key) >> epoch >> number >> std::quoted(writer) >> exists >> std::quoted(bytes);
      if (exists) value.bytes = bytes;
      if (text) keep(partition, key, value);
    }
    return !text.fail();
  }

 private:
  std::mutex mutex_;
  std::map<std::uint32_t, std::map<std::string, VersionedValue>> partitions_;  // guarded by mutex_
};
