// Checks what the nodes of a cluster under test report.
#pragma once

#include <clusterkit/consensus.h>

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "cli/kit/harness/instance.hpp"

namespace clusterkit::kit {

// Oracle collects the commits, proposal results and leaderships of all nodes. It fails the rule at the first
// one that contradicts consensus.h. Use it on the loop's thread.
class Oracle {
 public:
  // A command that some node has committed.
  struct Chosen {
    std::uint64_t index, epoch;
    std::string command;
  };

  // Returns a unique command to propose.
  std::string newCommand();
  // These two record a commit and the result of a proposal. `position` is the number of commands that the
  // node's state has so far; every state is a prefix of chosen().
  void committed(int node, std::size_t position, const ck_committed& entry);
  void answered(int node, std::size_t position, const std::string& command, const Answer& response);
  void leads(int node, std::uint64_t epoch);

  const std::vector<Chosen>& chosen() const { return chosen_; }
  // Returns how many chosen commands have a log index of at most `index`.
  std::size_t countUpTo(std::uint64_t index) const;
  // Returns the highest log index of a proposal that was completed with CK_OK.
  std::uint64_t acknowledged() const { return acknowledged_; }

  // trace(value) adds an event to a hash of the whole run, and trace() returns that hash.
  void trace(std::uint64_t value) { trace_ = (trace_ ^ value) * 0x100000001b3 + (trace_ >> 32); }
  std::uint64_t trace() const { return trace_; }

 private:
  struct Proposal {
    std::size_t position = SIZE_MAX;  // The index in `chosen_`; SIZE_MAX until the command is committed.
    ck_status refusal = CK_OK;
  };

  std::unordered_map<std::string, Proposal> proposed_;
  std::vector<Chosen> chosen_;
  std::map<std::uint64_t, int> leaders_;  // Maps an epoch to the node that led it.
  std::uint64_t acknowledged_ = 0, trace_ = 0;
};

}  // namespace clusterkit::kit
