// A seeded history of what a consensus may ask of a store, with the contents after each step. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/kit/harness/random.hpp"
#include "cli/kit/store/model.hpp"

namespace clusterkit::kit {

// A batch, or a snapshot.
struct Step {
  Batch batch = {};
  std::optional<Snapshot> snapshot = {};
  bool wait = false;  // until it is durable
};

struct Script {
  // The first 12 steps have every kind of step.
  Script(Random& random, std::size_t length);

  std::vector<Step> steps;
  std::vector<Contents> after;  // after[n]: when n steps are done
  std::set<std::string> names;  // of all values
};

// Entries with random bytes, type and flags.
std::vector<Entry> entriesOf(Random& random, std::uint64_t first, std::uint64_t last, std::uint64_t term,
                             std::size_t bytes = 40);

}  // namespace clusterkit::kit
