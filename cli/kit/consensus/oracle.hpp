// What the nodes of a cluster under test have told. It fails the rule at the first thing that contradicts consensus.h.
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

class Oracle {
 public:
  struct Chosen {
    std::uint64_t index, epoch;
    std::string command;
  };

  std::string newCommand();
  // A node's state is the first `position` commands of the one order.
  void committed(int node, std::size_t position, const ck_committed& entry);
  void answered(int node, std::size_t position, const std::string& command, const Answer& answer);
  void leads(int node, std::uint64_t epoch);

  const std::vector<Chosen>& chosen() const { return chosen_; }
  std::size_t countUpTo(std::uint64_t index) const;
  std::uint64_t acknowledged() const {
    return acknowledged_;
  }  // the highest index of a proposal that was answered OK

  // A hash of all that has happened, and when.
  void trace(std::uint64_t value) { trace_ = (trace_ ^ value) * 0x100000001b3 + (trace_ >> 32); }
  std::uint64_t trace() const { return trace_; }

 private:
  struct Fate {
    std::size_t position = SIZE_MAX;  // in chosen_
    ck_status refusal = CK_OK;
  };

  std::unordered_map<std::string, Fate> proposed_;
  std::vector<Chosen> chosen_;
  std::map<std::uint64_t, int> leaders_;  // by epoch
  std::uint64_t acknowledged_ = 0, trace_ = 0;
};

}  // namespace clusterkit::kit
