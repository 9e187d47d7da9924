// Access to the files that the SDK keeps next to the database. A failure throws Error, with CK_NO_SPACE if
// the disk is full and CK_IO otherwise. New files get mode 0600, and new directories 0700.
#pragma once

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <clusterkit/plugin.hpp>
#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

namespace clusterkit::key_value {

inline bool meansNoSpace(int osErrno) { return osErrno == ENOSPC || osErrno == EDQUOT; }

[[noreturn]] inline void throwErrno(const char* what, const std::filesystem::path& path) {
  const int code = errno;
  throw Error(
      meansNoSpace(code) ? CK_NO_SPACE : CK_IO,
      std::string("cannot ") + what + " " + path.string() + ": " + std::generic_category().message(code),
      code);
}

class File {
 public:
  File(std::filesystem::path path, int flags)
      : path_(std::move(path)), fd_(::open(path_.c_str(), flags | O_CLOEXEC, 0600)) {
    if (fd_ < 0) throwErrno("open", path_);
  }
  File(const File&) = delete;
  File& operator=(const File&) = delete;
  ~File() { ::close(fd_); }

  // Reads up to `max` bytes from the start of the file.
  std::string read(std::size_t max) const {
    std::string bytes(max, '\0');
    const std::size_t size = checked("read", [&] { return ::pread(fd_, bytes.data(), max, 0); });
    bytes.resize(size);
    return bytes;
  }
  void write(std::size_t offset, std::string_view bytes) {
    while (!bytes.empty()) {
      const std::size_t size = checked(
          "write", [&] { return ::pwrite(fd_, bytes.data(), bytes.size(), static_cast<off_t>(offset)); });
      bytes.remove_prefix(size);
      offset += size;
    }
  }
  void syncData() {
    checked("sync", [&] { return ::fdatasync(fd_); });
  }
  void sync() {
    checked("sync", [&] { return ::fsync(fd_); });
  }
  // Takes an exclusive lock. Returns false if another descriptor, in any process, holds it.
  bool tryLock() {
    if (::flock(fd_, LOCK_EX | LOCK_NB) == 0) return true;
    if (errno != EWOULDBLOCK) throwErrno("lock", path_);
    return false;
  }

 private:
  // Repeats a call that a signal has interrupted.
  template <class Call>
  std::size_t checked(const char* what, Call call) const {
    while (true) {
      if (const auto result = call(); result >= 0) return static_cast<std::size_t>(result);
      if (errno != EINTR) throwErrno(what, path_);
    }
  }

  std::filesystem::path path_;
  int fd_;
};

// Makes the directory's entries durable.
inline void syncFolder(const std::filesystem::path& folder) { File(folder, O_RDONLY | O_DIRECTORY).sync(); }

inline void makeFolder(const std::filesystem::path& folder) {
  if (::mkdir(folder.c_str(), 0700) != 0 && errno != EEXIST) throwErrno("create", folder);
  syncFolder(folder.parent_path());
}

// Returns how many bytes this process may still write to the directory's file system.
inline std::uint64_t roomIn(const std::filesystem::path& folder) {
  const std::filesystem::space_info space = std::filesystem::space(folder);
  if (space.capacity == 0) return UINT64_MAX;  // the file system does not tell
  return ::geteuid() == 0 ? space.free : space.available;
}

// Locks a directory for the lifetime of this object, and writes the pid to the file "lock". The constructor
// throws Error with CK_CONFLICT if the directory is already locked.
class FolderLock {
 public:
  explicit FolderLock(const std::filesystem::path& folder) : file_(folder / "lock", O_RDWR | O_CREAT) {
    constexpr std::size_t length = 32;  // fixed, so that it overwrites the previous pid completely
    if (!file_.tryLock()) {
      const std::string holder = file_.read(length);
      throw Error(CK_CONFLICT, folder.string() + " is in use by another process (pid " +
                                   holder.substr(0, holder.find('\n')) + ")");
    }
    std::string pid = std::to_string(::getpid());
    pid.resize(length, '\n');
    file_.write(0, pid);
  }

 private:
  File file_;
};

}  // namespace clusterkit::key_value
