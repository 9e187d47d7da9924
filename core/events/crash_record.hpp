// The file in which the daemon notes, while it dies, that a sink is the cause. Nothing is written before that: a
// kill -9, a power loss and the crash of another part leave no line, and an event costs a few stores to memory.
#pragma once

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <string>
#include <system_error>

#include "events/crash_history.hpp"
#include "runtime/event_loop.hpp"

namespace clusterkit {

struct CrashWatch;

class CrashRecord {
 public:
  // `label`: HostServices::label() of the sink. `sha256`: of its plugin's file. The constructor and read() block on the
  // disk, so they are not called on the loop.
  CrashRecord(EventLoop& loop, Workers& diskWorker, std::filesystem::path file, std::string label,
              std::string sha256);
  ~CrashRecord() { unwatch(); }
  CrashRecord(const CrashRecord&) = delete;
  CrashRecord& operator=(const CrashRecord&) = delete;

  // Takes what earlier runs have noted. Without this call the history is empty.
  [[nodiscard]] std::error_code read();
  const CrashHistory& history() const { return history_; }
  // Empties the history at once. Returns true if there is a file, which the disk worker then removes; only in that case
  // `removed` is called, later and on the loop. [loop]
  [[nodiscard]] bool erase(UniqueFunction<void(std::error_code)> removed);
  bool hasCrashes() const { return hasCrashes_; }  // [any]

  // Crashes are noted between these two.
  void watch();
  void unwatch();
  void begun(EventSeq seq);
  void ended(EventSeq seq);

 private:
  EventLoop& loop_;
  Workers& diskWorker_;
  const std::filesystem::path file_;
  const std::string label_, sha256_;
  bool fileMayExist_ = true;
  CrashHistory history_;
  std::atomic<bool> hasCrashes_{false};
  CrashWatch* watch_ = nullptr;
};

// Marks a call of deliver: a crash on this thread is that of this event, whatever else is under way.
class DeliveringEvent {
 public:
  explicit DeliveringEvent(std::uint64_t seq);
  ~DeliveringEvent();
  DeliveringEvent(const DeliveringEvent&) = delete;
  DeliveringEvent& operator=(const DeliveringEvent&) = delete;
};

}  // namespace clusterkit
