// How the figures of several rounds are printed.
#pragma once

#include <algorithm>
#include <cstdio>
#include <string>
#include <vector>

namespace clusterkit::bench {

// Prints one line, "median (smallest to largest)". Prints nothing if `values` is empty.
inline void printSpread(const std::string& what, std::vector<double> values, int decimals) {
  if (values.empty()) return;
  std::sort(values.begin(), values.end());
  std::printf("  %-34s %.*f (%.*f to %.*f)\n", what.c_str(), decimals, values[values.size() / 2], decimals,
              values.front(), decimals, values.back());
}

}  // namespace clusterkit::bench
