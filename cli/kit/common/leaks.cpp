#include "cli/kit/common/leaks.hpp"

#include <dlfcn.h>
#include <malloc.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <sstream>
#include <string>

#include "cli/kit/harness/verdict.hpp"

namespace clusterkit::kit {
namespace {

constexpr std::array kHeld{"threads", "descriptors", "child processes", "bytes of the heap"};
constexpr std::int64_t kHeapNoise = 4096;
using Held = std::array<std::int64_t, kHeld.size()>;

std::int64_t entriesIn(const char* directory) {
  return std::distance(std::filesystem::directory_iterator(directory), {});
}

// The rule's process adopts orphans, so orphaned grandchildren are counted too.
std::int64_t childCount() {
  std::int64_t count = 0;
  for (const auto& entry : std::filesystem::directory_iterator("/proc")) {
    std::string line, state;
    pid_t parent = 0;
    if (!std::getline(std::ifstream(entry.path() / "stat"), line)) continue;
    std::istringstream(line.substr(line.rfind(')') + 1)) >> state >> parent;
    count += parent == ::getpid() ? 1 : 0;
  }
  return count;
}

// glibc caches a few freed blocks of each small size, and counts them as in use. That cache can take
// thousands of rounds to fill, which looks like a leak. A full cache adds the same to every measurement.
void fillAllocatorCache() {
  constexpr std::size_t kMinSize = 24, kMaxSize = 1032, kSizeStep = 16;
  for (std::size_t size = kMinSize; size <= kMaxSize; size += kSizeStep) {
    std::array<void* volatile, 32> blocks{};  // Without volatile, the compiler would remove the calls.
    for (void* volatile& block : blocks) block = ::operator new(size);
    for (void* block : blocks) ::operator delete(block);
  }
}

std::int64_t heapBytes() {
  if (void* sanitizer = ::dlsym(RTLD_DEFAULT, "__sanitizer_get_current_allocated_bytes"))
    return static_cast<std::int64_t>(reinterpret_cast<std::size_t (*)()>(sanitizer)());
  fillAllocatorCache();
  const auto heap = ::mallinfo2();
  return static_cast<std::int64_t>(heap.uordblks + heap.hblkhd);
}

Held heldNow() {
  return {entriesIn("/proc/self/task"), entriesIn("/proc/self/fd"), childCount(), heapBytes()};
}

}  // namespace

void expectNoLeak(Trial& trial, int rounds, std::int64_t bytes, const char* roundName,
                  const std::function<void()>& round) {
  const auto phase = [&](int most) {
    const auto end = std::chrono::steady_clock::now() + trial.conditions().timeLimit / 8;
    int done = 0;
    for (; done < most && (done < 4 || std::chrono::steady_clock::now() < end); ++done) round();
    // Joined threads need a moment to leave the kernel's list.
    trial.loop().runFor(std::chrono::milliseconds(20));
    return done;
  };
  phase(rounds / 5);
  const Held start = heldNow();
  const int first = phase(rounds * 2 / 5);
  const Held middle = heldNow();
  const int second = phase(rounds * 2 / 5);
  const Held end = heldNow();
  for (std::size_t i = 0; i < kHeld.size(); ++i) {
    const auto grew = [&](std::int64_t by, int count) {
      return i + 1 == kHeld.size() ? by >= std::max(bytes * count, kHeapNoise) : 2 * by > count;
    };
    if (grew(middle[i] - start[i], first) && grew(end[i] - middle[i], second))
      breach(std::to_string(first + second) + " rounds of " + roundName + " left " +
             std::to_string(end[i] - start[i]) + " " + kHeld[i]);
  }
}

}  // namespace clusterkit::kit
