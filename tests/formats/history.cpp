#include "formats/history.hpp"

#include <sstream>
#include <stdexcept>

#include "cluster/codec/command_codec.hpp"
#include "formats/record_list.hpp"

namespace clusterkit::formats {

std::string writeHistory(const std::vector<HistoryEntry>& entries) {
  std::string file;
  for (const HistoryEntry& entry : entries) {
    std::ostringstream verdict;
    verdict << entry.index.value << ' ' << entry.term.value << ' ' << static_cast<int>(entry.outcome) << ' '
            << hex64(entry.stateHash);
    appendRecord(file, entry.command);
    appendRecord(file, verdict.str());
  }
  return file;
}

std::vector<HistoryEntry> readHistory(std::string_view file) {
  const std::vector<std::string> records = recordsOf(file);
  std::vector<HistoryEntry> entries;
  for (std::size_t i = 0; i + 1 < records.size(); i += 2) {
    HistoryEntry& entry = entries.emplace_back();
    entry.command = records[i];
    int outcome = 0;
    std::istringstream verdict(records[i + 1]);
    verdict >> entry.index.value >> entry.term.value >> outcome >> std::hex >> entry.stateHash;
    if (!verdict) throw std::runtime_error("no verdict on a command: " + records[i + 1]);
    entry.outcome = static_cast<OutcomeCode>(outcome);
  }
  return entries;
}

Outcome History::add(const Command& command) {
  const LogIndex index(state().appliedIndex.value + 1);
  Outcome outcome = builder_.apply(index, term_, command);
  builder_.takeEvents();
  entries_.push_back({encodeCommand(command), index, term_, outcome.code, stateHash(state())});
  return outcome;
}

}  // namespace clusterkit::formats
