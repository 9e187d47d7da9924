#include "os/fork.hpp"

#include <pthread.h>

#include <chrono>
#include <thread>

namespace clusterkit {
namespace {

// Each ForkGuard holds a read lock, and fork() takes the write lock. A waiting fork has priority over new
// guards.
constexpr pthread_rwlock_t kOpenForkGate = PTHREAD_RWLOCK_WRITER_NONRECURSIVE_INITIALIZER_NP;
pthread_rwlock_t forkGate = kOpenForkGate;
thread_local unsigned forkGuardsOfThread = 0;
std::atomic<std::uint64_t> forksAbove = 0;  // The number of forks from the first process to this one.
std::atomic<int> slowForkGuards = 0;
std::atomic<std::chrono::steady_clock::time_point> slowForkGuardsExpire;

// A signal handler may fork on a thread that has a guard.
void beforeFork() {
  if (forkGuardsOfThread != 0) return;
  ::pthread_rwlock_wrlock(&forkGate);
  while (slowForkGuards > 0 && std::chrono::steady_clock::now() < slowForkGuardsExpire.load())
    std::this_thread::sleep_for(std::chrono::microseconds(100));
}

void afterForkInParent() {
  if (forkGuardsOfThread == 0) ::pthread_rwlock_unlock(&forkGate);
}

// The lock records its holder's thread ID, which is different in the child. So the child resets the lock.
void afterForkInChild() {
  ++forksAbove;
  slowForkGuards = 0;
  forkGate = kOpenForkGate;
  if (forkGuardsOfThread != 0) ::pthread_rwlock_rdlock(&forkGate);
}

// Unlike the guard of a static variable, an interrupted pthread_once starts again after a fork.
void noticeForks() {
  static pthread_once_t once = PTHREAD_ONCE_INIT;
  ::pthread_once(&once, [] { ::pthread_atfork(beforeFork, afterForkInParent, afterForkInChild); });
}

}  // namespace

OwningProcess::OwningProcess() : forks_(forksAbove) { noticeForks(); }

bool OwningProcess::isThis() const { return forks_ == forksAbove; }

ForkGuard::ForkGuard() {
  noticeForks();
  if (forkGuardsOfThread++ == 0) ::pthread_rwlock_rdlock(&forkGate);
}

ForkGuard::~ForkGuard() {
  if (--forkGuardsOfThread == 0) ::pthread_rwlock_unlock(&forkGate);
}

SlowForkGuard::SlowForkGuard() {
  const ForkGuard noForkIsWaiting;
  slowForkGuardsExpire = std::chrono::steady_clock::now() + std::chrono::seconds(1);
  ++slowForkGuards;
}

SlowForkGuard::~SlowForkGuard() { --slowForkGuards; }

}  // namespace clusterkit
