// gray_nemesis.cpp preloads this into a daemon. The file that WRONG_CLOCK_FILE names holds a 64-bit number of
// seconds, which is added to the wall clock. The monotonic clock is not changed.
#include <dlfcn.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <ctime>

namespace {

// Both are null while the allocator starts, which reads the clock before constructors run.
int (*realClock)(clockid_t, timespec*) = nullptr;
const volatile std::int64_t* clockOffset = nullptr;

__attribute__((constructor)) void mapClockOffset() {
  realClock = reinterpret_cast<decltype(realClock)>(::dlsym(RTLD_NEXT, "clock_gettime"));
  const char* file = std::getenv("WRONG_CLOCK_FILE");
  if (file == nullptr) return;
  const int fd = ::open(file, O_RDONLY | O_CLOEXEC);
  void* mapped = ::mmap(nullptr, sizeof(std::int64_t), PROT_READ, MAP_SHARED, fd, 0);
  if (mapped == MAP_FAILED) {
    std::perror(file);
    std::abort();
  }
  ::close(fd);
  clockOffset = static_cast<const volatile std::int64_t*>(mapped);
}

}  // namespace

extern "C" __attribute__((visibility("default"))) int clock_gettime(clockid_t clock,
                                                                    timespec* time) noexcept {
  const int result = realClock != nullptr ? realClock(clock, time)
                                          : static_cast<int>(::syscall(SYS_clock_gettime, clock, time));
  if (result == 0 && clockOffset != nullptr && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE))
    time->tv_sec += *clockOffset;
  return result;
}
