#include "line_file.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <stdexcept>
#include <system_error>

#include "os/durable_files.hpp"

namespace clusterkit::file {
namespace {

using Stat = struct stat;  // the function of the same name hides it

constexpr std::string_view kBegin = "{\"seq\":";  // The line of every event begins with this.
constexpr std::size_t kChunk = 64 * 1024;

[[noreturn]] void fail(const char* what) {
  const int error = errno;
  throw std::system_error(error, std::generic_category(), what);
}

Stat statOf(int fd) {
  Stat out;
  if (::fstat(fd, &out) != 0) fail("cannot be looked at");
  return out;
}

std::string folderOf(const std::string& path) {
  const std::string directory = std::filesystem::path(path).parent_path();
  return directory.empty() ? "." : directory;
}

std::string kindOf(mode_t mode) {
  if (S_ISDIR(mode)) return "a directory";
  if (S_ISFIFO(mode)) return "a pipe";
  if (S_ISSOCK(mode)) return "a socket";
  return "a device";
}

// Returns the last `length` bytes before `end`.
std::string before(int fd, off_t end, std::size_t length) {
  std::string text(length, '\0');
  const ssize_t got = ::pread(fd, text.data(), length, end - static_cast<off_t>(length));
  if (got != static_cast<ssize_t>(length)) fail("cannot be read");
  return text;
}

// Returns the offset after the last newline before `end`, or 0 if there is none.
off_t endOfWholeLines(int fd, off_t end) {
  for (off_t at = end; at > 0;) {
    const std::size_t length = std::min(kChunk, static_cast<std::size_t>(at));
    const std::size_t found = before(fd, at, length).rfind('\n');
    at -= static_cast<off_t>(length);
    if (found != std::string::npos) return at + static_cast<off_t>(found) + 1;
  }
  return 0;
}

// A new file name is durable only after its directory is synced.
void syncFolder(const std::string& path) {
  if (const int error = trySync(folderOf(path)); error != 0)
    throw std::system_error(error, std::generic_category(), "its directory cannot be written");
}

}  // namespace

void LineFile::check() const {
  Stat found;
  if (::stat(path_.c_str(), &found) == 0) {
    if (!S_ISREG(found.st_mode))
      throw std::runtime_error("is " + kindOf(found.st_mode) + "; allowed: a file");
    if (::faccessat(AT_FDCWD, path_.c_str(), R_OK | W_OK, AT_EACCESS) != 0) fail("cannot be written to");
    return;
  }
  if (errno != ENOENT) fail("cannot be looked at");
  if (::faccessat(AT_FDCWD, folderOf(path_).c_str(), W_OK | X_OK, AT_EACCESS) != 0)
    fail("no file can be made in its directory");
}

std::vector<std::string> LineFile::lastLines(std::size_t count, std::size_t bytes) {
  if (fd_ < 0) open();
  const off_t end = statOf(fd_).st_size;
  const std::string tail = before(fd_, end, std::min(bytes, static_cast<std::size_t>(end)));
  std::vector<std::string> lines;
  for (std::string_view rest = tail; !rest.empty() && lines.size() < count;) {
    rest.remove_suffix(1);
    const std::size_t start = rest.rfind('\n') + 1;
    lines.emplace_back(rest.substr(start));
    rest = rest.substr(0, start);
  }
  return lines;
}

void LineFile::append(std::string_view lines) {
  if (fd_ >= 0 && isMoved()) close();
  if (fd_ < 0) open();
  const off_t end = statOf(fd_).st_size;
  try {
    write(lines);
    if (sync_ == Sync::Yes && ::fdatasync(fd_) != 0) fail("cannot be written to the disk");
  } catch (...) {
    (void)::ftruncate(fd_, end);  // If this fails, the next open() cuts the line off.
    close();
    throw;
  }
}

// Without O_NONBLOCK, a pipe that has replaced the file would wait for a reader.
void LineFile::open() {
  constexpr int flags = O_RDWR | O_APPEND | O_CLOEXEC | O_NONBLOCK | O_NOCTTY;
  fd_ = ::open(path_.c_str(), flags | O_CREAT | O_EXCL, mode_);
  const bool made = fd_ >= 0;
  if (!made && errno == EEXIST) fd_ = ::open(path_.c_str(), flags);
  if (fd_ < 0) fail("cannot be opened");
  try {
    const mode_t kind = statOf(fd_).st_mode;
    if (!S_ISREG(kind)) throw std::system_error(EINVAL, std::generic_category(), "is " + kindOf(kind));
    if (::flock(fd_, LOCK_EX | LOCK_NB) != 0) fail("another sink or node writes to it");
    if (made && ::fchmod(fd_, mode_) != 0) fail("cannot get its mode");
    if (made && sync_ == Sync::Yes) syncFolder(path_);
    cutTornLine();
  } catch (...) {
    close();
    throw;
  }
}

void LineFile::close() noexcept {
  if (fd_ < 0) return;
  ::flock(fd_, LOCK_UN);  // A forked child of the program would keep the lock.
  ::close(fd_);
  fd_ = -1;
}

bool LineFile::isMoved() const {
  Stat named;
  if (::stat(path_.c_str(), &named) != 0) return true;
  const Stat opened = statOf(fd_);
  return named.st_ino != opened.st_ino || named.st_dev != opened.st_dev;
}

// The event of a partial line was never acknowledged, so it is cut off and delivered again
// (docs/reference/sinks.md, "Lines are complete"). A partial line that another program has written is kept,
// and gets a newline.
void LineFile::cutTornLine() const {
  const off_t end = statOf(fd_).st_size;
  const off_t whole = endOfWholeLines(fd_, end);
  if (whole == end) return;
  const auto compared = static_cast<std::size_t>(std::min<off_t>(end - whole, kBegin.size()));
  const bool beginsLikeAnEvent =
      before(fd_, whole + static_cast<off_t>(compared), compared) == kBegin.substr(0, compared);
  if (!beginsLikeAnEvent) return write("\n");
  if (::ftruncate(fd_, whole) != 0) fail("cannot be cut");
}

void LineFile::write(std::string_view text) const {
  while (!text.empty()) {
    const ssize_t written = ::write(fd_, text.data(), text.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) fail("cannot be written to");
    text.remove_prefix(static_cast<std::size_t>(written));
  }
}

}  // namespace clusterkit::file
