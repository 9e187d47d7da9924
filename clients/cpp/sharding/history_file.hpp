// The file that StoreOptions::historyFile names.
#pragma once

#include <filesystem>

namespace clusterkit {

// HistoryFile is a marker that exists as long as the data beside it has every write that the store has
// accepted. Its functions block, and throw StoreError with the path and the system's reason.
class HistoryFile {
 public:
  explicit HistoryFile(std::filesystem::path path);

  // Also throws if the file is not such a marker, or if its directory is not writable.
  bool exists() const;
  // Both functions return when the change is durable.
  void create() const;
  void remove() const;

 private:
  [[noreturn]] void refuse(const std::string& problem) const;
  void sync(const std::filesystem::path& path) const;

  const std::filesystem::path path_;
};

}  // namespace clusterkit
