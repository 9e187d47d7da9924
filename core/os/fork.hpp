// What a library needs in a program that calls fork(). The child has copies of all objects, but no other thread, and it
// shares their descriptors with the parent. So it must neither use nor destroy what has a thread, a mutex or a socket.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>

namespace clusterkit {

// The process that made this object. [any]
class OwningProcess {
 public:
  OwningProcess();
  bool isThis() const;  // no system call

 private:
  std::uint64_t forks_;
};

// While one exists, fork() waits: for short steps that lock a mutex of the whole process, such as one of OpenSSL. A thread
// may have several. It must not wait for another thread meanwhile.
class ForkGuard {
 public:
  ForkGuard();
  ~ForkGuard();
  ForkGuard(const ForkGuard&) = delete;
  ForkGuard& operator=(const ForkGuard&) = delete;
};

// One T for each process. A child makes its own at the first use, and never destroys the one of its parent. [any]
template <class T>
class PerProcess {
 public:
  using Make = std::function<std::unique_ptr<T>()>;

  // Calls `make` now. What it throws comes from here, and in a child from get().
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
