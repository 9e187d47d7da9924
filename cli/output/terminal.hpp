// What standard output or standard error leads to.
#pragma once

#include <cstddef>

namespace clusterkit::cli {

// As it is made: a pipe or a file.
struct Terminal {
  bool present = false;
  bool redraws = false;  // it takes escape sequences: TERM is not dumb
  bool colors = false;   // and NO_COLOR is empty
  std::size_t columns = 80, rows = 24;
};

Terminal terminalAt(int descriptor);

}  // namespace clusterkit::cli
