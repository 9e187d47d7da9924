// A thread of the library. Signals are for the threads of the program.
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
