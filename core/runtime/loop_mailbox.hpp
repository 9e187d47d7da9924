// The way back to an object on a loop, for a thread or a callback that may outlive both the object and the loop.
#pragma once

#include <memory>
#include <mutex>
#include <utility>

#include "runtime/event_loop.hpp"

namespace clusterkit {

// A member of the object. It is destroyed on the loop, or after the loop has stopped; the loop outlives it.
class LoopMailbox {
  struct Shared {
    std::mutex mutex;
    EventLoop* loop = nullptr;  // written under the mutex, by the loop's thread; null: the mailbox is gone
  };

 public:
  class Sender {
   public:
    // The task runs on the loop, unless the mailbox is gone by then. [any]
    void post(Task task) const {
      const std::lock_guard lock(shared_->mutex);
      if (shared_->loop == nullptr) return;
      shared_->loop->post([shared = shared_, task = std::move(task)]() mutable {
        if (shared->loop != nullptr) task();
      });
    }

   private:
    friend class LoopMailbox;
    explicit Sender(std::shared_ptr<Shared> shared) : shared_(std::move(shared)) {}
    std::shared_ptr<Shared> shared_;
  };

  explicit LoopMailbox(EventLoop& loop) { shared_->loop = &loop; }
  ~LoopMailbox() {
    const std::lock_guard lock(shared_->mutex);
    shared_->loop = nullptr;
  }
  LoopMailbox(const LoopMailbox&) = delete;
  LoopMailbox& operator=(const LoopMailbox&) = delete;

  Sender sender() const { return Sender(shared_); }

 private:
  const std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();
};

}  // namespace clusterkit
