// The recorded crashes of a sink that runs inside the daemon, and the rules that blame an event or the
// plugin.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/model/sink_cursor.hpp"

namespace clusterkit {

// CrashHistory is an immutable value. It reads no clock and no file.
class CrashHistory {
 public:
  // Two idle crashes (with no delivery in progress) count together if they are at most this far apart.
  static constexpr std::chrono::seconds kClose{600};

  struct Verdict {
    // The event that is blamed. For a verdict on the plugin, it is the last event before the crash, or 0.
    EventSeq seq;
    // The reason is one line for the log and the sink's status.
    std::string reason;
  };

  CrashHistory() = default;
  // Parses the lines that CrashRecord writes. Ignores torn and malformed lines, and those of a plugin file
  // whose hash is not `sha256`.
  CrashHistory(std::string_view lines, std::string_view sha256);

  bool empty() const { return crashes_.empty(); }
  // Returns, in ascending order, the events that were involved in a crash and that `cursor` has not passed.
  std::vector<EventSeq> suspects(const SinkCursor& cursor) const;
  // Returns the first suspect that was involved in at least two crashes, and was the only delivery in
  // progress in one of them. Returns nothing if there is no such event.
  std::optional<Verdict> guiltyEvent(const SinkCursor& cursor) const;
  // Returns a verdict if two idle crashes were at most kClose apart. The plugin must then not even be
  // created.
  std::optional<Verdict> guiltyPlugin() const;
  // Returns true if the history can no longer lead to a verdict: no suspect is left, and the last idle crash
  // is older than kClose.
  bool isOver(const SinkCursor& cursor, WallTime now) const;

 private:
  struct Crash {
    // This is Unix time.
    std::chrono::seconds time;
    // The cause is one word, such as "SIGSEGV" or "exit()".
    std::string how;
    bool idle = false;  // No delivery was in progress.
    // These events were being delivered. After an idle crash, it holds the last event of that run, if any.
    std::vector<EventSeq> events;
  };
  std::vector<Crash> crashes_;
};

}  // namespace clusterkit
