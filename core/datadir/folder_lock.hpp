// One node or one command at a time works on a data folder, whatever its store is. The lock is the system's (flock).
#pragma once

#include <filesystem>
#include <optional>
#include <utility>

#include "os/owned_descriptor.hpp"

namespace clusterkit {

class FolderLock {
 public:
  enum class Use { Read, Change };  // several may read

  // Held as long as the object lives. Nothing: somebody else holds it. What is not there is not locked.
  static std::optional<FolderLock> take(const std::filesystem::path& path, Use use);
  // For a node's start. Throws NodeFailure.
  static FolderLock ofNode(const std::filesystem::path& dataDir);

 private:
  explicit FolderLock(OwnedDescriptor file) : file_(std::move(file)) {}

  OwnedDescriptor file_;
};

// The file that the default store locks. A node of a version without a record holds only this.
std::filesystem::path storeLockOf(const std::filesystem::path& dataDir);

}  // namespace clusterkit
