// Commands in the order of a log, and what each of them did: its outcome and the hash of the state after it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/apply/apply.hpp"

namespace clusterkit::formats {

struct HistoryEntry {
  std::string command;  // encoded
  LogIndex index;
  Term term;
  OutcomeCode outcome = OutcomeCode::Applied;
  std::uint64_t stateHash = 0;
};

// In a file, each entry is two records: the command, and the text "INDEX TERM OUTCOME HASH". The outcome is a
// number, and the hash has 16 digits.
std::string writeHistory(const std::vector<HistoryEntry>& entries);
std::vector<HistoryEntry> readHistory(std::string_view file);

// History applies commands one after another, beginning with the state that has no cluster.
class History {
 public:
  Outcome add(const Command& command);
  void beginTerm() { term_ = Term(term_.value + 1); }

  const ClusterState& state() const { return builder_.state(); }
  const std::vector<HistoryEntry>& entries() const { return entries_; }

 private:
  StateBuilder builder_{ClusterState()};
  Term term_{1};
  std::vector<HistoryEntry> entries_;
};

}  // namespace clusterkit::formats
