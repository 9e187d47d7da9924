// Finds leaks as growth from round to round. A library may keep a thread pool or a cache for the whole
// process, so what the first rounds leave behind is ignored.
#pragma once

#include <cstdint>
#include <functional>

#include "cli/kit/harness/trial.hpp"

namespace clusterkit::kit {

// Runs `round` up to `rounds` times, fewer if it is slow. Fails the rule if something grows in both halves of
// the measurement: threads, descriptors or child processes, or the heap by at least `bytes` per round.
void expectNoLeak(Trial& trial, int rounds, std::int64_t bytes, const char* roundName,
                  const std::function<void()>& round);

}  // namespace clusterkit::kit
