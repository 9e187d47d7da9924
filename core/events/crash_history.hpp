// The times that a sink inside the daemon has ended the daemon, and what follows from them. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/model/sink_cursor.hpp"

namespace clusterkit {

class CrashHistory {
 public:
  // Two crashes without an event belong together when they are so close.
  static constexpr std::chrono::seconds kClose{600};

  struct Verdict {
    EventSeq seq;  // 0: none
    std::string reason;
  };

  CrashHistory() = default;
  // Of the lines that CrashRecord writes. Those of another plugin file than `sha256`, and torn ones, do not count.
  CrashHistory(std::string_view lines, std::string_view sha256);

  bool empty() const { return crashes_.empty(); }
  // Events that had a part in a crash, and that the sink has yet to get.
  std::vector<EventSeq> suspects(const SinkCursor& cursor) const;
  // The suspect that had a part in two crashes, and was alone in one of them.
  std::optional<Verdict> guiltyEvent(const SinkCursor& cursor) const;
  // Two crashes while no event was under way: the plugin is not even to be created.
  std::optional<Verdict> guiltyPlugin() const;
  // Nothing of it can count any more.
  bool isOver(const SinkCursor& cursor, WallTime now) const;

 private:
  struct Crash {
    std::chrono::seconds time;
    std::string how;
    bool idle = false;             // no event was under way
    std::vector<EventSeq> events;  // those under way; when idle, the last one of that run, if there was one
  };
  std::vector<Crash> crashes_;
};

}  // namespace clusterkit
