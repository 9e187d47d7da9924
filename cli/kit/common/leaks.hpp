// Finds leaks as growth over rounds. A library may keep a pool of threads or a cache for the whole process, so what the
// first rounds leave does not count.
#pragma once

#include <cstdint>
#include <functional>

#include "cli/kit/harness/trial.hpp"

namespace clusterkit::kit {

// Runs `round` up to `rounds` times, fewer if it is slow. Fails when threads, descriptors or child processes grow in both
// halves, or the heap by `bytes` or more a round.
void expectNoLeak(Trial& trial, int rounds, std::int64_t bytes, const char* roundName,
                  const std::function<void()>& round);

}  // namespace clusterkit::kit
