// Keeps two processes from working on one data directory, whichever store it has.
#pragma once

#include <filesystem>
#include <optional>
#include <utility>

#include "os/owned_descriptor.hpp"

namespace clusterkit {

// FolderLock holds an advisory lock (flock) until it is destroyed.
class FolderLock {
 public:
  // Read takes a shared lock, and Change an exclusive one.
  enum class Use { Read, Change };

  // Takes the lock without waiting. Returns nothing if a conflicting lock is held. If `path` cannot be
  // opened, or its file system has no such locks, it succeeds without locking anything.
  static std::optional<FolderLock> take(const std::filesystem::path& path, Use use);
  // Takes the exclusive lock for a node's start. Throws NodeFailure if the directory is in use.
  static FolderLock ofNode(const std::filesystem::path& dataDir);

 private:
  explicit FolderLock(OwnedDescriptor file) : file_(std::move(file)) {}

  OwnedDescriptor file_;
};

// Returns the file that the default store locks. Versions that write no folder.json hold only this lock.
std::filesystem::path storeLockOf(const std::filesystem::path& dataDir);

}  // namespace clusterkit
