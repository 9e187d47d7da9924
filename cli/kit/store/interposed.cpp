// The C library's functions that write and sync. The program defines them, so a plugin and its libraries call
// these. No sync reaches the real disk: the kit cuts no real power, and a busy disk would only make the rules
// slow.
#include <dlfcn.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/types.h>
#include <sys/uio.h>

#include <cerrno>
#include <cstddef>

#include "cli/kit/store/disk.hpp"

// The functions have C++ names of their own, because the system's headers rename and wrap some of them.
#define KIT_INTERPOSES(symbol, result, function, ...)                                  \
  __attribute__((visibility("default"))) result function(__VA_ARGS__) __asm__(symbol); \
  result function(__VA_ARGS__)

namespace clusterkit::kit::interposed {
namespace {

constexpr off_t kAtPosition = -1;

template <class Function>
Function* original(const char* symbol) {
  return reinterpret_cast<Function*>(::dlsym(RTLD_NEXT, symbol));
}

int resultOf(int error) {
  if (error == 0) return 0;
  errno = error;
  return -1;
}

template <class Write>
ssize_t watched(int descriptor, off_t offset, std::size_t size, bool syncs, const Write& write) {
  if (resultOf(Disk::beforeWrite(descriptor, offset, size, syncs)) != 0) return -1;
  const ssize_t written = write();
  if (written > 0) Disk::afterWrite(descriptor, offset, static_cast<std::size_t>(written), syncs);
  return written;
}

std::size_t sizeOf(const iovec* parts, int count) {
  std::size_t size = 0;
  for (int i = 0; parts != nullptr && i < count; ++i) size += parts[i].iov_len;
  return size;
}

}  // namespace

KIT_INTERPOSES("write", ssize_t, onWrite, int descriptor, const void* bytes, std::size_t size) {
  static const auto next = original<decltype(onWrite)>("write");
  return watched(descriptor, kAtPosition, size, false, [&] { return next(descriptor, bytes, size); });
}

KIT_INTERPOSES("pwrite", ssize_t, onPwrite, int descriptor, const void* bytes, std::size_t size,
               off_t offset) {
  static const auto next = original<decltype(onPwrite)>("pwrite");
  return watched(descriptor, offset, size, false, [&] { return next(descriptor, bytes, size, offset); });
}

KIT_INTERPOSES("writev", ssize_t, onWritev, int descriptor, const iovec* parts, int count) {
  static const auto next = original<decltype(onWritev)>("writev");
  return watched(descriptor, kAtPosition, sizeOf(parts, count), false,
                 [&] { return next(descriptor, parts, count); });
}

KIT_INTERPOSES("pwritev2", ssize_t, onPwritev2, int descriptor, const iovec* parts, int count, off_t offset,
               int flags) {
  static const auto next = original<decltype(onPwritev2)>("pwritev2");
  return watched(descriptor, offset, sizeOf(parts, count), (flags & (RWF_DSYNC | RWF_SYNC)) != 0,
                 [&] { return next(descriptor, parts, count, offset, flags); });
}

KIT_INTERPOSES("pwritev", ssize_t, onPwritev, int descriptor, const iovec* parts, int count, off_t offset) {
  return onPwritev2(descriptor, parts, count, offset, 0);
}

KIT_INTERPOSES("fallocate", int, onFallocate, int descriptor, int mode, off_t offset, off_t size) {
  static const auto next = original<decltype(onFallocate)>("fallocate");
  if (resultOf(Disk::beforeAllocation(descriptor, offset + size)) != 0) return -1;
  return next(descriptor, mode, offset, size);
}

KIT_INTERPOSES("posix_fallocate", int, onPosixFallocate, int descriptor, off_t offset, off_t size) {
  static const auto next = original<decltype(onPosixFallocate)>("posix_fallocate");
  const int error = Disk::beforeAllocation(descriptor, offset + size);
  return error != 0 ? error : next(descriptor, offset, size);
}

KIT_INTERPOSES("fsync", int, onFsync, int descriptor) {
  struct stat file {};
  if (::fstat(descriptor, &file) != 0) return -1;
  if (S_ISDIR(file.st_mode)) Disk::syncDirectory(descriptor);
  return resultOf(S_ISREG(file.st_mode) || S_ISDIR(file.st_mode) ? Disk::syncFile(descriptor) : EINVAL);
}

KIT_INTERPOSES("fdatasync", int, onFdatasync, int descriptor) { return onFsync(descriptor); }

KIT_INTERPOSES("msync", int, onMsync, void* address, std::size_t size, int flags) {
  static const auto next = original<decltype(onMsync)>("msync");
  if ((flags & MS_SYNC) == 0) return next(address, size, flags);
  return next(address, size, MS_ASYNC) != 0 ? -1 : resultOf(Disk::syncMapping(address));
}

KIT_INTERPOSES("syncfs", int, onSyncfs, int) { return resultOf(Disk::syncAll()); }

KIT_INTERPOSES("sync", void, onSync, void) { Disk::syncAll(); }

// These are the variants that programs built for large files call.
KIT_INTERPOSES("pwrite64", ssize_t, onPwrite64, int descriptor, const void* bytes, std::size_t size,
               off_t offset) {
  return onPwrite(descriptor, bytes, size, offset);
}

KIT_INTERPOSES("pwritev64", ssize_t, onPwritev64, int descriptor, const iovec* parts, int count,
               off_t offset) {
  return onPwritev(descriptor, parts, count, offset);
}

KIT_INTERPOSES("pwritev64v2", ssize_t, onPwritev64v2, int descriptor, const iovec* parts, int count,
               off_t offset, int flags) {
  return onPwritev2(descriptor, parts, count, offset, flags);
}

KIT_INTERPOSES("fallocate64", int, onFallocate64, int descriptor, int mode, off_t offset, off_t size) {
  return onFallocate(descriptor, mode, offset, size);
}

KIT_INTERPOSES("posix_fallocate64", int, onPosixFallocate64, int descriptor, off_t offset, off_t size) {
  return onPosixFallocate(descriptor, offset, size);
}

}  // namespace clusterkit::kit::interposed
