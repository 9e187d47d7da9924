#include "events/crashes/crash_history.hpp"

#include <algorithm>
#include <set>
#include <sstream>

#include "base/text.hpp"

namespace clusterkit {
namespace {

bool isBehind(const SinkCursor& cursor, EventSeq seq) {
  return seq <= cursor.delivered || std::binary_search(cursor.above.begin(), cursor.above.end(), seq);
}

}  // namespace

CrashHistory::CrashHistory(std::string_view lines, std::string_view sha256) {
  std::istringstream all{std::string(lines)};
  for (std::string line; std::getline(all, line) && !all.eof();) {
    std::istringstream words(line);
    std::string file, how, when;
    std::int64_t time = 0;
    if (!(words >> file >> time >> how >> when) || file != sha256 || time < 0) continue;
    Crash crash{std::chrono::seconds(time), oneLine(how), when == "after", {}};
    for (std::uint64_t seq = 0; words >> seq;) crash.events.emplace_back(seq);
    crashes_.push_back(std::move(crash));
  }
}

std::vector<EventSeq> CrashHistory::suspects(const SinkCursor& cursor) const {
  std::set<EventSeq> found;
  for (const Crash& crash : crashes_)
    for (const EventSeq seq : crash.events)
      if (!isBehind(cursor, seq)) found.insert(seq);
  return {found.begin(), found.end()};
}

std::optional<CrashHistory::Verdict> CrashHistory::guiltyEvent(const SinkCursor& cursor) const {
  for (const EventSeq seq : suspects(cursor)) {
    int parts = 0;
    const Crash* alone = nullptr;
    for (const Crash& crash : crashes_) {
      if (std::find(crash.events.begin(), crash.events.end(), seq) == crash.events.end()) continue;
      ++parts;
      if (!crash.idle && crash.events.size() == 1) alone = &crash;
    }
    if (parts >= 2 && alone != nullptr)
      return Verdict{seq, "it has crashed this node twice, by " + alone->how + ", at event " +
                              std::to_string(seq.value)};
  }
  return std::nullopt;
}

std::optional<CrashHistory::Verdict> CrashHistory::guiltyPlugin() const {
  const Crash* before = nullptr;
  for (const Crash& crash : crashes_) {
    if (!crash.idle) continue;
    if (before != nullptr && std::chrono::abs(crash.time - before->time) <= kClose) {
      const EventSeq last = crash.events.empty() ? EventSeq() : crash.events.front();
      return Verdict{last, "it has crashed this node twice, by " + crash.how + ", " +
                               (last ? "after event " + std::to_string(last.value) : "before any event")};
    }
    before = &crash;
  }
  return std::nullopt;
}

bool CrashHistory::isOver(const SinkCursor& cursor, WallTime now) const {
  const auto time = std::chrono::duration_cast<std::chrono::seconds>(now.time_since_epoch());
  const auto isRecent = [time](const Crash& crash) { return crash.idle && time - crash.time <= kClose; };
  return suspects(cursor).empty() && std::none_of(crashes_.begin(), crashes_.end(), isRecent);
}

}  // namespace clusterkit
