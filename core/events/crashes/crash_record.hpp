// The file in which the dying daemon records that a sink caused the crash. Nothing is written earlier. So
// kill -9, a power loss and a crash elsewhere in the node leave no line, and an event costs only a few stores
// to memory.
#pragma once

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <string>
#include <system_error>

#include "events/crashes/crash_history.hpp"
#include "runtime/event_loop.hpp"

namespace clusterkit {

struct CrashWatch;

// CrashRecord reads and removes the crash file of one sink, and tells the crash handler which events the sink
// is delivering. After the constructor and read(), use it only on the node loop unless a function is tagged
// [any]. The loop and the disk worker must outlive it.
class CrashRecord {
 public:
  // `label` is the sink's HostServices::label(), and `sha256` is the hash of its plugin file. The constructor
  // and read() block on the disk, so do not call them on the loop.
  CrashRecord(EventLoop& loop, Workers& diskWorker, std::filesystem::path file, std::string label,
              std::string sha256);
  ~CrashRecord() { unwatch(); }
  CrashRecord(const CrashRecord&) = delete;
  CrashRecord& operator=(const CrashRecord&) = delete;

  // Loads the crashes that earlier runs recorded; until then the history is empty. A missing file is not an
  // error. Returns the error if the file cannot be opened.
  [[nodiscard]] std::error_code read();
  const CrashHistory& history() const { return history_; }
  // Empties the history at once. Returns true if a file may exist, which the disk worker then removes. Only
  // in that case is `removed` called, later and on the loop, with the error if the removal failed or the
  // worker's queue was full.
  [[nodiscard]] bool erase(UniqueFunction<void(std::error_code)> removed);
  bool hasCrashes() const { return hasCrashes_; }  // Returns true if the history is not empty. [any]

  // Crashes of the sink are recorded from watch() until unwatch(). Repeated calls do nothing.
  void watch();
  void unwatch();
  // These mark the start and the end of a delivery, so that a crash can name the events in progress. They do
  // nothing outside watch() and unwatch().
  void begun(EventSeq seq);
  void ended(EventSeq seq);

 private:
  EventLoop& loop_;
  Workers& diskWorker_;
  const std::filesystem::path file_;
  const std::string label_, sha256_;
  // This is false if the file was absent at construction, or erase() has been called.
  bool fileMayExist_ = true;
  CrashHistory history_;
  std::atomic<bool> hasCrashes_{false};
  // This is null while crashes are not recorded. A CrashWatch is never freed.
  CrashWatch* watch_ = nullptr;
};

// DeliveringEvent marks a call of the plugin's `deliver` on this thread. While it exists, a crash on this
// thread is attributed to `seq` alone, even if other deliveries are in progress. Instances must not nest.
class DeliveringEvent {
 public:
  explicit DeliveringEvent(std::uint64_t seq);
  ~DeliveringEvent();
  DeliveringEvent(const DeliveringEvent&) = delete;
  DeliveringEvent& operator=(const DeliveringEvent&) = delete;
};

}  // namespace clusterkit
