// Runs the merges and drops that a simulated program's node lists, like
// clients/go/internal/progress/calls.go.
#pragma once

#include <map>

#include "simulation/moves/process.hpp"

namespace clusterkit::sim {

// CallRunner runs on the loop of its process. No call heeds its cancellation, which is the worst case.
class CallRunner {
 public:
  struct Callbacks {
    std::function<void(PartitionId, MemberId source, Respond<bool>)> merge;
    std::function<void(PartitionId, Respond<bool>)> drop;
    std::function<void()> onEnd;
  };

  explicit CallRunner(Callbacks callbacks) : callbacks_(std::move(callbacks)) {}

  CallsReport report(LogIndex mapIndex) const;
  // Takes the response to the report `sent`.
  void apply(const CallsReport& sent, const std::vector<ProgramCall>& wanted);

 private:
  enum class Phase : std::uint8_t { Running, Canceled, Succeeded, Failed };

  void start(const ProgramCall& call);

  const Callbacks callbacks_;
  std::map<std::string, Phase> calls_;
};

}  // namespace clusterkit::sim
