// Preloaded into a daemon by faulty_disk.hpp: file calls below one folder fail, lie, are refused, are slow or hang as
// ordered.
#include <dlfcn.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/uio.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <climits>
#include <cstdarg>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string_view>
#include <thread>

namespace {

template <class F>
F* real(F*, const char* name) {
  return reinterpret_cast<F*>(::dlsym(RTLD_NEXT, name));
}
#define REAL(function)                                       \
  ([] {                                                      \
    static auto* const found = real(&::function, #function); \
    return found;                                            \
  }())

enum class Order { None, Fail, Forget, ReadOnly };

std::atomic<bool> failed{false};
std::atomic<int> callsSeen{0};

void report(const char* what, const char* path);

using OrderText = std::array<char, 16>;

// Empty when nothing is ordered.
OrderText readOrder() {
  OrderText word{};
  const char* file = std::getenv("FAULTY_DISK_ORDERS");
  const int fd = file == nullptr ? -1 : REAL(open64)(file, O_RDONLY | O_CLOEXEC);
  if (fd < 0) return word;
  (void)!REAL(read)(fd, word.data(), word.size() - 1);
  REAL(close)(fd);
  return word;
}

// What is ordered for a call that would change `path`. "kill 7" ends the process before its seventh such
// call.
Order orderFor(const char* path) {
  const OrderText text = readOrder();
  const char* word = text.data();
  if (std::strncmp(word, "kill ", 5) == 0 && ++callsSeen == std::atoi(word + 5)) {
    report("killed", path);
    ::kill(::getpid(), SIGKILL);
  }
  if (std::strcmp(word, "fail") == 0) return Order::Fail;
  if (std::strcmp(word, "forget") == 0) return Order::Forget;
  return std::strcmp(word, "readonly") == 0 ? Order::ReadOnly : Order::None;
}

bool below(const char* path) {
  const char* folder = std::getenv("FAULTY_DISK_FOLDER");
  return folder != nullptr && std::strncmp(path, folder, std::strlen(folder)) == 0;
}

// The path of an open file of the folder; empty for any other.
bool pathOf(int fd, char (&path)[PATH_MAX]) {
  char link[64];
  std::snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  const ssize_t size = ::readlink(link, path, sizeof path - 1);
  path[size < 0 ? 0 : size] = '\0';
  return size > 0 && below(path);
}

void report(const char* what, const char* path) {
  const char* file = std::getenv("FAULTY_DISK_REPORT");
  const int fd = file == nullptr ? -1 : REAL(open64)(file, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  if (fd < 0) return;
  char line[PATH_MAX + 64];
  const int size = std::snprintf(line, sizeof line, "%s %s\n", what, path);
  (void)!REAL(write)(fd, line, static_cast<std::size_t>(size));
  REAL(close)(fd);
}

void reportIfOnLoop(const char* kind, const char* path) {
  char thread[16] = {};
  ::prctl(PR_GET_NAME, thread);
  if (std::strcmp(thread, "ck-loop") != 0 && std::strcmp(thread, "ck-http") != 0) return;
  char what[64];
  std::snprintf(what, sizeof what, "on-loop %s %s", thread, kind);
  report(what, path);
}

// Holds a call for as long as the disk is slow or hangs. `kind` is "sync", "write", "read" or "other".
void hold(const char* kind, const char* path) {
  if (!below(path)) return;
  const auto begun = std::chrono::steady_clock::now();
  for (bool first = true;; first = false) {
    const OrderText text = readOrder();
    const std::string_view order = text.data();
    if (first && (order == "watch" || order.starts_with("hang "))) reportIfOnLoop(kind, path);
    const bool hangs = order == "hang all" || (order.starts_with("hang ") && order.substr(5) == kind);
    const bool slow =
        order.starts_with("slow ") && std::string_view(kind) == "sync" &&
        std::chrono::steady_clock::now() - begun < std::chrono::milliseconds(std::atoi(&text[5]));
    if (!hangs && !slow) return;
    if (first && hangs) report("hung", path);
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
}

void hold(const char* kind, int fd) {
  const int before = errno;
  if (char path[PATH_MAX]; pathOf(fd, path)) hold(kind, path);
  errno = before;
}

int syncAs(int (*call)(int), int fd) {
  char path[PATH_MAX];
  if (!pathOf(fd, path)) return call(fd);
  hold("sync", path);
  switch (orderFor(path)) {
    case Order::Fail:
      if (failed.exchange(true)) break;
      report("failed", path);
      errno = EIO;
      return -1;
    case Order::Forget: report("forgotten", path); return 0;
    case Order::ReadOnly:
    case Order::None: break;
  }
  if (failed) report("synced", path);
  return call(fd);
}

bool isRefused(int fd) {
  char path[PATH_MAX];
  if (!pathOf(fd, path)) return false;
  hold("write", path);
  if (orderFor(path) != Order::ReadOnly) return false;
  report("refused", path);
  errno = EROFS;
  return true;
}

int openAs(const char* path, int flags, mode_t mode) {
  hold("other", path);
  const bool changes = (flags & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)) != 0;
  if (changes && below(path) && orderFor(path) == Order::ReadOnly) {
    report("refused", path);
    errno = EROFS;
    return -1;
  }
  return REAL(open64)(path, flags, mode);
}

bool mayRename(const char* path) {
  hold("other", path);
  if (!below(path) || orderFor(path) != Order::ReadOnly) return true;
  report("refused", path);
  errno = EROFS;
  return false;
}

mode_t modeOf(int flags, va_list arguments) { return (flags & O_CREAT) != 0 ? va_arg(arguments, mode_t) : 0; }

}  // namespace

extern "C" {

__attribute__((visibility("default"))) int fsync(int fd) { return syncAs(REAL(fsync), fd); }
__attribute__((visibility("default"))) int fdatasync(int fd) { return syncAs(REAL(fdatasync), fd); }

__attribute__((visibility("default"))) ssize_t write(int fd, const void* bytes, std::size_t size) {
  return isRefused(fd) ? -1 : REAL(write)(fd, bytes, size);
}
__attribute__((visibility("default"))) ssize_t pwrite(int fd, const void* bytes, std::size_t size, off_t at) {
  return isRefused(fd) ? -1 : REAL(pwrite)(fd, bytes, size, at);
}
__attribute__((visibility("default"))) ssize_t pwrite64(int fd, const void* bytes, std::size_t size,
                                                        off64_t at) {
  return isRefused(fd) ? -1 : REAL(pwrite64)(fd, bytes, size, at);
}

__attribute__((visibility("default"))) int rename(const char* from, const char* to) {
  return mayRename(from) ? REAL(rename)(from, to) : -1;
}
__attribute__((visibility("default"))) int renameat2(int fromFolder, const char* from, int toFolder,
                                                     const char* to, unsigned flags) {
  return mayRename(from) ? REAL(renameat2)(fromFolder, from, toFolder, to, flags) : -1;
}

__attribute__((visibility("default"))) int open(const char* path, int flags, ...) {
  va_list arguments;
  va_start(arguments, flags);
  const mode_t mode = modeOf(flags, arguments);
  va_end(arguments);
  return openAs(path, flags, mode);
}
__attribute__((visibility("default"))) int open64(const char* path, int flags, ...) {
  va_list arguments;
  va_start(arguments, flags);
  const mode_t mode = modeOf(flags, arguments);
  va_end(arguments);
  return openAs(path, flags, mode);
}

// These calls are only held.
#define HELD(result, function, parameters, kind, file, ...)           \
  __attribute__((visibility("default"))) result function parameters { \
    hold(kind, file);                                                 \
    return REAL(function)(file __VA_OPT__(, ) __VA_ARGS__);           \
  }
HELD(ssize_t, writev, (int fd, const iovec* parts, int count), "write", fd, parts, count)
HELD(ssize_t, read, (int fd, void* bytes, std::size_t size), "read", fd, bytes, size)
HELD(ssize_t, pread, (int fd, void* bytes, std::size_t size, off_t at), "read", fd, bytes, size, at)
HELD(ssize_t, pread64, (int fd, void* bytes, std::size_t size, off64_t at), "read", fd, bytes, size, at)
HELD(int, close, (int fd), "other", fd)
HELD(int, unlink, (const char* path) noexcept, "other", path)
HELD(int, remove, (const char* path) noexcept, "other", path)
HELD(int, stat, (const char* path, struct stat* out) noexcept, "other", path, out)
HELD(int, stat64, (const char* path, struct stat64* out) noexcept, "other", path, out)
HELD(int, statvfs, (const char* path, struct statvfs* out) noexcept, "other", path, out)
HELD(int, statvfs64, (const char* path, struct statvfs64* out) noexcept, "other", path, out)

}  // extern "C"
