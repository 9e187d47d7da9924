// Starts a thread of the library with all signals blocked, so that signals reach the program's own threads.
#pragma once

#include <signal.h>

#include <thread>
#include <utility>

namespace clusterkit {

template <class Work>
std::thread threadWithoutSignals(Work work) {
  struct Blocked {
    Blocked() {
      sigset_t all;
      sigfillset(&all);
      pthread_sigmask(SIG_SETMASK, &all, &before);
    }
    ~Blocked() { pthread_sigmask(SIG_SETMASK, &before, nullptr); }
    sigset_t before{};
  } const blocked;
  return std::thread(std::move(work));
}

}  // namespace clusterkit
