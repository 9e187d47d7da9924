// A seeded sequence of what a consensus may ask of a store, with the contents after each step. Pure.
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

// A step is a snapshot if `snapshot` is set, and otherwise a batch.
struct Step {
  Batch batch = {};
  std::optional<Snapshot> snapshot = {};
  bool wait = false;  // If it is true, the next step waits until the batch is durable.
};

struct Script {
  // The first 12 steps contain every kind of step.
  Script(Random& random, std::size_t length);

  std::vector<Step> steps;
  std::vector<Contents> after;  // after[n] is what the store holds after n steps.
  std::set<std::string> names;  // The names of all values that the steps touch.
};

// Returns the entries `first` to `last`, with random data, type and flags.
std::vector<Entry> entriesOf(Random& random, std::uint64_t first, std::uint64_t last, std::uint64_t term,
                             std::size_t bytes = 40);

}  // namespace clusterkit::kit
