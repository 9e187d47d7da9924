#include "datadir/folder_lock.hpp"

#include <fcntl.h>
#include <sys/file.h>

#include <cerrno>

#include "base/exit_code.hpp"
#include "base/node_failure.hpp"

namespace clusterkit {

std::optional<FolderLock> FolderLock::take(const std::filesystem::path& path, Use use) {
  OwnedDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  const int kind = use == Use::Read ? LOCK_SH : LOCK_EX;
  // Any other error means that the file system has no such locks. Then the store's own lock must suffice.
  if (file.open() && ::flock(file.get(), kind | LOCK_NB) != 0 && errno == EWOULDBLOCK) return std::nullopt;
  return FolderLock(std::move(file));
}

FolderLock FolderLock::ofNode(const std::filesystem::path& dataDir) {
  if (auto lock = take(dataDir, Use::Change)) return *std::move(lock);
  throw NodeFailure(kExitStore, "the data directory " + dataDir.string() +
                                    " is in use by another process: a node, or a clusterkit command");
}

std::filesystem::path storeLockOf(const std::filesystem::path& dataDir) { return dataDir / "store" / "lock"; }

}  // namespace clusterkit
