// Measures several running clusters in alternating rounds, and prints their figures and ratios. The functions
// block the calling thread, and throw whatever a cluster's clients throw.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "load/round.hpp"

namespace clusterkit::bench {

// One cluster with its kind of client. The functions refer to servers that must outlive this object.
struct Contender {
  std::string name;
  std::vector<pid_t> pids;                     // whose CPU time and memory count
  std::function<Measured(const Load&)> drive;  // runs one round
  std::set<Work> works{Work::put, Work::linearizableRead, Work::localRead};
  bool needsWarmUp = false;  // It compiles its code while it runs.
};

// Repeats `load` until three rounds in a row have not raised the best rate by 3 %, for two minutes at most.
void warmUp(const Contender& contender, Load load);

// Each ratio divides a figure of the first contender by another's in the same round. The order is reversed
// in every other round. Before a round of puts, the raw rate of syncs is measured in `directory`.
void compare(const std::vector<Contender>& contenders, const Load& load, std::size_t rounds,
             const std::filesystem::path& directory);

// Prints the largest resident set that any process of each contender has had.
void compareMemory(const std::vector<Contender>& contenders);

}  // namespace clusterkit::bench
