// The file that StoreOptions::historyFile names.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

namespace clusterkit {

// HistoryFile is a marker that exists as long as the data beside it has every write that the store has
// accepted. Its second line has its own identity (os/file_identity.hpp), so that a copy, which comes back
// with older data, does not pass for it. A file without that line counts as the original.
//
// Its functions block, and throw StoreError with the path and the system's reason.
class HistoryFile {
 public:
  explicit HistoryFile(std::filesystem::path path);

  enum class Kind : std::uint8_t { Missing, Original, Copy };
  // Also throws if the file is not such a marker, or if its directory is not writable.
  Kind kind() const;
  // Both functions return when the change is durable.
  void create() const;
  void remove() const;

 private:
  struct Identities {
    std::string written, actual;
  };
  std::optional<Identities> read() const;
  [[noreturn]] void refuse(const std::string& problem) const;
  void sync(const std::filesystem::path& path) const;

  const std::filesystem::path path_;
};

}  // namespace clusterkit
