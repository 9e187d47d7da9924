#include "file_check.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <cerrno>
#include <clusterkit/plugin.hpp>
#include <filesystem>

namespace clusterkit::script {
namespace {

using Stat = struct stat;  // the function of the same name hides it

constexpr const char* kAllowed = "; expected a regular file that only its owner and group can write";
constexpr const char* kNeedsPath =
    "; expected a path, absolute or relative to the configuration file (PATH is not searched)";

[[noreturn]] void refuseFile(const std::string& option, const std::string& path, const std::string& what) {
  throw Error(CK_INVALID, option + " = '" + path + "': " + what);
}

// Kubernetes mounts a ConfigMap read-only, with the mode 2777.
bool isOnReadOnlyMount(const std::string& path) {
  struct statvfs mount {};
  return ::statvfs(path.c_str(), &mount) == 0 && (mount.f_flag & ST_RDONLY) != 0;
}

void check(const std::string& option, const std::string& path, int access, const char* lacks) {
  Stat file, folder;
  if (::stat(path.c_str(), &file) != 0) {
    const int error = errno;
    refuseFile(option, path,
               std::generic_category().message(error) + (error == ENOENT ? kNeedsPath : kAllowed));
  }
  if (!S_ISREG(file.st_mode)) refuseFile(option, path, std::string("is not a regular file") + kAllowed);
  if ((file.st_mode & S_IWOTH) != 0 && !isOnReadOnlyMount(path))
    refuseFile(option, path, std::string("everybody can write to it") + kAllowed);
  const std::string parent = std::filesystem::path(path).parent_path();
  if (::stat(parent.c_str(), &folder) == 0 && (folder.st_mode & S_IWOTH) != 0 &&
      (folder.st_mode & S_ISVTX) == 0 && !isOnReadOnlyMount(parent))
    refuseFile(option, path, std::string("everybody can write to its directory") + kAllowed);
  if (::faccessat(AT_FDCWD, path.c_str(), access, AT_EACCESS) != 0) refuseFile(option, path, lacks);
}

}  // namespace

void checkExecutable(const std::string& option, const std::string& path) {
  check(option, path, X_OK, "is not executable; allow it with chmod +x");
}

void checkReadable(const std::string& option, const std::string& path) {
  check(option, path, R_OK, "cannot be read; allow it with chmod +r");
}

}  // namespace clusterkit::script
