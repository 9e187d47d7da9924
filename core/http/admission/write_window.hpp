// Bounds the bytes of large writes that a node handles at one time.
#pragma once

#include <cstddef>
#include <functional>
#include <list>
#include <memory>
#include <mutex>

namespace clusterkit::http {

// WriteWindow admits writes in the order of arrival. All functions may be called from any thread. The window
// must be owned by a shared_ptr, and its slots keep it alive.
class WriteWindow : public std::enable_shared_from_this<WriteWindow> {
 public:
  static constexpr std::size_t kDefaultBytes = 2 * 1024 * 1024;

  // A Slot is the share of one write in the window, or its position in the queue.
  class Slot {
   public:
    Slot(std::shared_ptr<WriteWindow> window, std::size_t bytes)
        : window_(std::move(window)), bytes_(bytes) {}
    ~Slot() { release(); }
    Slot(const Slot&) = delete;
    Slot& operator=(const Slot&) = delete;

    // Frees the share or leaves the queue. Further calls have no effect.
    void release();

   private:
    friend class WriteWindow;
    enum class State { Queued, Admitted, Released };

    const std::shared_ptr<WriteWindow> window_;
    const std::size_t bytes_;
    // The window's mutex guards these three.
    State state_ = State::Released;
    std::list<Slot*>::iterator position_;
    std::function<void()> onAdmitted_;
  };

  struct Entry {
    std::shared_ptr<Slot> slot;
    bool admitted = false;
  };

  explicit WriteWindow(std::size_t bytes = kDefaultBytes) : capacity_(bytes) {}

  // Admits or queues a write. A write is admitted while the window is not full, whatever its size, so the
  // last one may exceed the capacity. If the write has to wait, `onAdmitted` is called once when its turn
  // comes, on the thread that released a slot and with no lock held. That call can race with the release of
  // this slot.
  Entry enter(std::size_t bytes, std::function<void()> onAdmitted);

 private:
  const std::size_t capacity_;
  std::mutex mutex_;
  // mutex_ guards used_ and queue_. While a write is queued, used_ >= capacity_.
  std::size_t used_ = 0;
  std::list<Slot*> queue_;
};

}  // namespace clusterkit::http
