#include "datadir/prepared_folder.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

#include "base/exit_code.hpp"
#include "base/node_failure.hpp"
#include "os/durable_files.hpp"

namespace fs = std::filesystem;

namespace clusterkit {
namespace {

[[noreturn]] void refuse(const fs::path& folder, const std::string& what) {
  throw NodeFailure(kExitConfiguration, "node.data_dir = " + folder.string() + ": " + what);
}

void checkAccess(const fs::path& folder, const fs::path& at, int wanted) {
  if (::faccessat(AT_FDCWD, at.c_str(), wanted, AT_EACCESS) != 0)
    refuse(folder,
           "this user cannot write to " + at.string() + ": " + std::generic_category().message(errno));
}

}  // namespace

void checkDataFolder(const fs::path& folder) {
  std::error_code error;
  fs::path at = folder;
  while (!fs::exists(at, error) && at != at.parent_path()) at = at.parent_path();
  if (!fs::is_directory(at, error)) refuse(folder, at.string() + " is not a directory");
  checkAccess(folder, at, R_OK | W_OK | X_OK);
  // A start by another user may have left files that only that one can open.
  for (fs::directory_iterator file(folder / "store", error), end; !error && file != end;
       file.increment(error))
    checkAccess(folder, file->path(), R_OK | W_OK);
}

PreparedFolder::PreparedFolder(const fs::path& folder) {
  checkDataFolder(folder);
  for (fs::path at = folder; !at.empty() && !fs::exists(at); at = at.parent_path()) made_ = at;
  std::error_code error;
  fs::create_directories(folder, error);
  if (error || !fs::is_directory(folder))
    refuse(folder, "cannot be made: " + (error ? error.message() : "it is not a directory"));
  // A name that a power loss takes away takes everything below it along.
  for (fs::path at = made_.empty() ? fs::path() : folder; !at.empty(); at = at.parent_path()) {
    // Whoever can write above the folder can put another one in its place, whatever the umask says.
    if (!error)
      fs::permissions(at, fs::perms::group_write | fs::perms::others_write, fs::perm_options::remove, error);
    // Not every file system can sync a folder; then there is nothing to gain.
    (void)trySync(at.parent_path().empty() ? fs::path(".") : at.parent_path());
    if (at == made_) break;
  }
  // Others on the machine have no business in a node's log and keys.
  if (!made_.empty() && !error) fs::permissions(folder, fs::perms::owner_all, error);
  if (error) refuse(folder, error.message());
}

PreparedFolder::~PreparedFolder() {
  std::error_code ignored;
  if (!made_.empty()) fs::remove_all(made_, ignored);
}

}  // namespace clusterkit
