#include "os/durable_files.hpp"

#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

#include "os/owned_descriptor.hpp"

namespace fs = std::filesystem;

namespace clusterkit {
namespace {

[[noreturn]] void refuse(const fs::path& path, const char* what, int error) {
  throw std::system_error(error, std::generic_category(), path.string() + " cannot be " + what);
}

}  // namespace

int trySync(const fs::path& path) {
  const OwnedDescriptor opened(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  return opened.open() && ::fsync(opened.get()) == 0 ? 0 : errno;
}

void sync(const fs::path& path) {
  if (const int error = trySync(path); error != 0) refuse(path, "synced", error);
}

void syncAll(const fs::path& folder) {
  for (const auto& item : fs::recursive_directory_iterator(folder)) sync(item.path());
  sync(folder);
}

void exchange(const fs::path& first, const fs::path& second) {
  if (::renameat2(AT_FDCWD, first.c_str(), AT_FDCWD, second.c_str(), RENAME_EXCHANGE) != 0) {
    if (errno != EINVAL && errno != ENOSYS) refuse(first, "exchanged", errno);
    const fs::path aside = second.string() + ".old";
    fs::rename(first, aside);
    fs::rename(second, first);
    fs::rename(aside, second);
  }
  sync(first.parent_path());
}

void undoExchange(const fs::path& first) {
  if (fs::exists(first) || !fs::is_directory(first.parent_path())) return;
  for (const auto& item : fs::directory_iterator(first.parent_path())) {
    const std::string name = item.path().filename().string();
    if (name.starts_with(first.filename().string() + ".") && name.ends_with(".old"))
      return fs::rename(item.path(), first);
  }
}

}  // namespace clusterkit
