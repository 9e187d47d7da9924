#include "host/instance/sudden_end.hpp"

#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <atomic>

namespace clusterkit {
namespace {

constexpr int kMaxNoteMs = 1000;

// This avoids getpid(), because the daemon's replacement of that function does not notice vfork().
const long firstProcess = ::syscall(SYS_getpid);

constinit std::atomic<SuddenEndListener> endListener{nullptr};
constinit std::atomic<bool> endBegun{false}, endNoted{false};

}  // namespace

void listenForSuddenEnd(SuddenEndListener listener) { endListener = listener; }

bool isForkedChild() { return ::syscall(SYS_getpid) != firstProcess; }

bool noteSuddenEnd(const CurrentPlugin& at, const char* how) {
  if (isForkedChild()) return false;
  if (endBegun.exchange(true)) {
    for (int waited = 0; waited < kMaxNoteMs && !endNoted; ++waited) ::poll(nullptr, 0, 1);
    return false;
  }
  if (const SuddenEndListener listener = endListener) listener(at, how);
  endNoted = true;
  return true;
}

}  // namespace clusterkit
