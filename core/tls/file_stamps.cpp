#include "tls/file_stamps.hpp"

#include <sys/stat.h>

namespace clusterkit::tls {

FileStamps::FileStamps(const Files& files)
    : stamps_{stampOf(files.certificate), stampOf(files.key), stampOf(files.authorities)} {}

// A missing file has a stamp of zeros, so its disappearance is a change too.
FileStamps::Stamp FileStamps::stampOf(const std::string& file) {
  struct stat found {};
  if (file.empty() || ::stat(file.c_str(), &found) != 0) return {};
  // This uses ctime, because `cp -p` and `mv` preserve the modification time.
  return {found.st_dev, found.st_ino, static_cast<std::uint64_t>(found.st_size), found.st_ctim.tv_sec,
          found.st_ctim.tv_nsec};
}

}  // namespace clusterkit::tls
