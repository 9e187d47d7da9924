// Lets a thread or a callback post to an object on a loop, even if it outlives both the object and the loop.
#pragma once

#include <memory>
#include <mutex>
#include <utility>

#include "runtime/event_loop.hpp"

namespace clusterkit {

// Make the LoopMailbox a member of the object, and give a Sender to the other thread. Destroy the mailbox on
// the loop, or after the loop has stopped. The loop must outlive the mailbox.
class LoopMailbox {
  struct Shared {
    std::mutex mutex;
    // The loop's thread writes this under the mutex. It is null once the mailbox is destroyed.
    EventLoop* loop = nullptr;
  };

 public:
  class Sender {
   public:
    // Runs the task on the loop, unless the mailbox has been destroyed by then. [any]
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
