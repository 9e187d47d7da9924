#include "os/fork.hpp"

#include <pthread.h>

namespace clusterkit {
namespace {

// Guards read it, and fork() writes it. A fork that waits comes before new guards.
constexpr pthread_rwlock_t kOpenForkGate = PTHREAD_RWLOCK_WRITER_NONRECURSIVE_INITIALIZER_NP;
pthread_rwlock_t forkGate = kOpenForkGate;
thread_local unsigned forkGuardsOfThread = 0;
std::atomic<std::uint64_t> forksAbove = 0;  // between the first process and this one

// A signal handler may fork on a thread that has a guard.
void beforeFork() {
  if (forkGuardsOfThread == 0) ::pthread_rwlock_wrlock(&forkGate);
}

void afterForkInParent() {
  if (forkGuardsOfThread == 0) ::pthread_rwlock_unlock(&forkGate);
}

// The lock knows its holder by a thread id, which is another one in the child.
void afterForkInChild() {
  ++forksAbove;
  forkGate = kOpenForkGate;
  if (forkGuardsOfThread != 0) ::pthread_rwlock_rdlock(&forkGate);
}

// Unlike the guard of a static variable, pthread_once begins anew after a fork.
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

}  // namespace clusterkit
