// Tracks how far a sink's durable cursor is behind its deliveries and its operators' changes.
//
// At most one save is in progress, and everything that changes meanwhile goes into the next one. Only an
// operator's change raises the generation. Each waiting operator is returned exactly once, by begin() or by
// reset(), and the caller responds to it. The class does no I/O, and is not thread-safe.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "cluster/model/sink_cursor.hpp"
#include "events/running_sink.hpp"

namespace clusterkit {

class CursorSaves {
 public:
  using Waiters = std::vector<RunningSink::Answered>;
  struct Save {
    SinkCursor cursor;
    CursorChange change;
    std::size_t covered;  // The cursor covers this many unsaved deliveries.
    std::uint64_t epoch;
  };
  struct Request {
    Save save;
    std::string by;  // This names the operators whose changes are saved.
    Waiters waiters;
  };

  // Starts a new epoch at a cursor that was loaded or set elsewhere. Returns those whose changes are lost.
  [[nodiscard]] Waiters reset(const SinkCursor& cursor);
  void addDelivery() { ++unsaved_; }
  // Counts this many deliveries as unsaved, so that their slots stay empty until the next save succeeds.
  void holdSlots(std::size_t slots) { unsaved_ = slots; }
  void addControl(const std::string& by, RunningSink::Answered waiter);
  void markDirty() { dirty_ = true; }

  // No other save may be in progress.
  [[nodiscard]] Request begin(SinkCursor cursor);
  // Returns false if the save began before a reset(). It then says nothing about the current cursor.
  bool finish(const Save& save, bool succeeded);

  bool saving() const { return saving_; }
  bool dirty() const { return dirty_; }
  std::size_t unsaved() const { return unsaved_; }
  std::uint64_t epoch() const { return epoch_; }
  // Returns the position of the last begin() or reset(), which may not be durable yet.
  EventSeq submitted() const { return submitted_; }
  // Returns the generation of the cursor that was last saved or loaded.
  std::uint64_t generation() const { return generation_; }
  // Includes the save in progress. A stored cursor with a higher generation was set by another node.
  std::uint64_t newestGeneration() const { return std::max(generation_, savingGeneration_); }

 private:
  std::uint64_t generation_ = 0, savingGeneration_ = 0, epoch_ = 0;
  EventSeq submitted_;
  std::size_t unsaved_ = 0;
  bool saving_ = false, dirty_ = false;
  std::string controlledBy_;
  Waiters waiters_;
};

}  // namespace clusterkit
