// Tests with many seeds or crash points run a sample of them, unless the environment has EXHAUSTIVE_TESTS.
// scripts/test --long sets that variable.
#pragma once

#include <cstdlib>

namespace clusterkit::test {

template <class Value>
Value sampled(Value sample, Value exhaustive) {
  return std::getenv("EXHAUSTIVE_TESTS") != nullptr ? exhaustive : sample;
}

}  // namespace clusterkit::test
