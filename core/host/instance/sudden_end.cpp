#include "host/instance/sudden_end.hpp"

#include <poll.h>
#include <unistd.h>

#include <atomic>

namespace clusterkit {
namespace {

constexpr int kMaxNoteMs = 1000;

const pid_t firstProcess = ::getpid();

constinit std::atomic<SuddenEndListener> endListener{nullptr};
constinit std::atomic<bool> endBegun{false}, endNoted{false};

}  // namespace

void listenForSuddenEnd(SuddenEndListener listener) { endListener = listener; }

bool isForkedChild() { return ::getpid() != firstProcess; }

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
