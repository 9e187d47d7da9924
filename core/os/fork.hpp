// Tools for a library in a program that calls fork(). The child has copies of all objects but none of the
// other threads, and it shares descriptors with the parent. So it must neither use nor destroy an object that
// has a thread, a mutex or a socket.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>

namespace clusterkit {

// OwningProcess remembers which process has created it. [any]
class OwningProcess {
 public:
  OwningProcess();
  bool isThis() const;  // Returns false in a forked child. It makes no system call.

 private:
  std::uint64_t forks_;
};

// While a ForkGuard exists, fork() on other threads waits. Use it around short steps that lock a process-wide
// mutex, such as one of OpenSSL. A thread may hold several guards, but must not wait for another thread
// meanwhile.
class ForkGuard {
 public:
  ForkGuard();
  ~ForkGuard();
  ForkGuard(const ForkGuard&) = delete;
  ForkGuard& operator=(const ForkGuard&) = delete;
};

// SlowForkGuard is for a call that locks process-wide mutexes but may also block, such as getaddrinfo.
// fork() waits only during the guard's first second. A call that takes longer is waiting for the network,
// and holds no such mutex meanwhile.
class SlowForkGuard {
 public:
  SlowForkGuard();
  ~SlowForkGuard();
  SlowForkGuard(const SlowForkGuard&) = delete;
  SlowForkGuard& operator=(const SlowForkGuard&) = delete;
};

// PerProcess holds one T for each process. A child creates its own at the first use, and never destroys the
// copy of its parent's. [any]
template <class T>
class PerProcess {
 public:
  using Make = std::function<std::unique_ptr<T>()>;

  // Calls `make` at once, and passes on its exceptions. In a child, get() does the same.
  explicit PerProcess(Make make = [] { return std::make_unique<T>(); }) : make_(std::move(make)) { get(); }
  ~PerProcess() {
    if (const Slot* slot = slot_; slot->process.isThis()) delete slot;
  }
  PerProcess(const PerProcess&) = delete;
  PerProcess& operator=(const PerProcess&) = delete;

  T& get() const {
    const Slot* known = slot_;
    if (known != nullptr && known->process.isThis()) return *known->object;
    std::unique_ptr<const Slot> fresh(new Slot{{}, make_()});
    return *(slot_.compare_exchange_strong(known, fresh.get()) ? fresh.release() : known)->object;
  }
  T* operator->() const { return &get(); }

 private:
  struct Slot {
    OwningProcess process;
    std::unique_ptr<T> object;
  };

  const Make make_;
  mutable std::atomic<const Slot*> slot_ = nullptr;
};

}  // namespace clusterkit
