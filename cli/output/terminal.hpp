// Detects whether a descriptor is a terminal, and what it can do.
#pragma once

#include <cstddef>

namespace clusterkit::cli {

// The default value describes a pipe or a file.
struct Terminal {
  bool present = false;
  bool redraws = false;  // The terminal understands escape sequences, because TERM is not "dumb".
  bool colors = false;   // It redraws, and NO_COLOR is unset or empty.
  std::size_t columns = 80, rows = 24;
};

Terminal terminalAt(int descriptor);

}  // namespace clusterkit::cli
