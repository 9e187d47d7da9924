#include "datadir/disk_space.hpp"

#include <atomic>
#include <chrono>
#include <memory>
#include <mutex>
#include <system_error>
#include <utility>

#include "datadir/folder_lock.hpp"

namespace clusterkit {
namespace {

constexpr std::chrono::milliseconds kSpaceInterval{750}, kSpaceSlack{500};

// The storage plugin may have a volume of its own at <data_dir>/store. After a change of the plugin, the lock
// in that directory is itself a directory, and the volume is no longer in use.
std::optional<std::filesystem::space_info> measureSpace(const std::filesystem::path& dataDir) {
  std::error_code error;
  if (!std::filesystem::is_directory(storeLockOf(dataDir), error)) {
    const std::filesystem::space_info ofStore = std::filesystem::space(dataDir / "store", error);
    if (!error) return ofStore;
  }
  const std::filesystem::space_info space = std::filesystem::space(dataDir, error);
  return error ? std::nullopt : std::optional(space);
}

class DiskSpaceWatch : public std::enable_shared_from_this<DiskSpaceWatch> {
 public:
  DiskSpaceWatch(EventLoop& loop, Workers& worker, std::filesystem::path dataDir)
      : loop_(loop), worker_(worker), dataDir_(std::move(dataDir)), latest_(measureSpace(dataDir_)) {}

  std::optional<std::filesystem::space_info> latest() const {
    const std::lock_guard lock(mutex_);
    return latest_;
  }

  void schedule() {
    loop_.patientTimerAt(loop_.now() + kSpaceInterval, kSpaceSlack, [self = shared_from_this()] {
      self->schedule();
      if (self->measuring_.exchange(true)) return;
      if (!self->worker_.tryRun([self] { self->measure(); })) self->measuring_ = false;
    });
  }

 private:
  void measure() {
    const auto space = measureSpace(dataDir_);
    {
      const std::lock_guard lock(mutex_);
      latest_ = space;
    }
    measuring_ = false;
  }

  EventLoop& loop_;
  Workers& worker_;
  const std::filesystem::path dataDir_;
  std::atomic<bool> measuring_{false};
  mutable std::mutex mutex_;  // guards latest_, and is never held during I/O
  std::optional<std::filesystem::space_info> latest_;
};

}  // namespace

DiskSpaceReader watchDiskSpace(EventLoop& loop, Workers& diskWorker, std::filesystem::path dataDir) {
  const auto watch = std::make_shared<DiskSpaceWatch>(loop, diskWorker, std::move(dataDir));
  watch->schedule();
  return [watch] { return watch->latest(); };
}

}  // namespace clusterkit
