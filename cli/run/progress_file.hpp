// The file that a command of `clusterkit work` touches to report progress.
#pragma once

#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <string>
#include <system_error>
#include <utility>

#include "os/owned_descriptor.hpp"

namespace clusterkit::cli {

// ProgressFile lives in memory, so it needs no writable directory and never outlives this process. It is not
// thread-safe. The constructor throws std::system_error.
class ProgressFile {
 public:
  ProgressFile() : file_(::memfd_create("progress", MFD_CLOEXEC)) {
    if (!file_.open())
      throw std::system_error(errno, std::generic_category(), "the progress file cannot be created");
    wasTouched();
  }

  // Returns a path that other processes of this user can open.
  std::string path() const {
    return "/proc/" + std::to_string(::getpid()) + "/fd/" + std::to_string(file_.get());
  }

  // Returns whether the modification time has changed since the last call.
  bool wasTouched() {
    struct stat status {};
    if (::fstat(file_.get(), &status) != 0) return false;
    const timespec before = std::exchange(modified_, status.st_mtim);
    return before.tv_sec != modified_.tv_sec || before.tv_nsec != modified_.tv_nsec;
  }

 private:
  OwnedDescriptor file_;
  timespec modified_{};
};

}  // namespace clusterkit::cli
