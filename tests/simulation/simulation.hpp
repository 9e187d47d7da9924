// One seed, from the plan to the verdict: the cluster is founded, then everything may go wrong for a while
// and nothing may be broken (safety), then everything is healed and the cluster must come together
// (liveness).
#pragma once

#include <iosfwd>
#include <optional>

#include "simulation/engine/engine_nemesis.hpp"
#include "simulation/gray/gray_plan.hpp"
#include "simulation/invariants/state_invariants.hpp"
#include "simulation/invariants/verdict.hpp"
#include "simulation/moves/move_plan.hpp"
#include "simulation/world/nemesis.hpp"
#include "simulation/world/trace.hpp"

namespace clusterkit::sim {

struct SeedResult {
  std::uint64_t seed = 0;
  std::optional<Violation> violation;
  std::uint64_t traceHash = 0;
  std::uint64_t events = 0;
  Duration simulated{};
  // What was reached, to see that a run was worth something.
  std::size_t answered = 0, committed = 0, terms = 0, changes = 0, transfers = 0, swaps = 0, requests = 0,
              locks = 0;
  std::size_t upgrades = 0, migrations = 0;  // These count the runs in which they were finished.
  std::size_t transactions = 0;              // answered
  std::size_t deliveries = 0, orders = 0;    // to hook sinks, and of those who hold them
  std::size_t grants = 0, fenced = 0;        // on which work began; writes of workers that were refused
  // Histories of one key, and those of them for which the checker found no answer in its number of steps.
  std::size_t histories = 0, tooHard = 0;
  EventsDenseAndInOrder::Told told{};
  Nemesis::Counts injected{};
  Nemesis::Flipped flipped{};
  EngineNemesis::Counts injectedInEngine{};
  std::size_t rewinds = 0, stoppedByRewinds = 0;  // runs; nodes
  GrayCounts gray{};                              // runs, by their fault
  std::size_t confirmed = 0;                      // These writes were confirmed by programs with data hooks.
  MoveCounts moveFaults{};

  // Only what can be added up.
  void add(const SeedResult& other);
};

// Includes the seed's second run, such as a gray run, if it has one. A failure's last steps go to `out`.
SeedResult simulate(std::uint64_t seed, std::ostream& out, Trace::Echo echo = Trace::Echo::Silent,
                    Backend backend = Backend::Raft);
// Runs exactly this plan.
SeedResult simulate(const Plan& plan, std::ostream& out, Trace::Echo echo = Trace::Echo::Silent);

}  // namespace clusterkit::sim
