// StoreOptions::historyFile: it exists while the data beside it has every write that the store has taken. Blocking.
// All throw StoreError with the path and the system's reason.
#pragma once

#include <filesystem>

namespace clusterkit {

class HistoryFile {
 public:
  explicit HistoryFile(std::filesystem::path path);

  // Also throws when the file is something else, or could not be written later.
  bool exists() const;
  // On disk when these return.
  void create() const;
  void remove() const;

 private:
  [[noreturn]] void refuse(const std::string& problem) const;
  void sync(const std::filesystem::path& path) const;

  const std::filesystem::path path_;
};

}  // namespace clusterkit
