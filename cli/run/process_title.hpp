// Renames a forked helper process.
#pragma once

#include <errno.h>
#include <sys/prctl.h>

#include <cstring>
#include <fstream>
#include <iterator>
#include <string>

namespace clusterkit::cli {

// ProcessTitle replaces the name and the command line that `ps`, `pidof` and `pkill -f` see. Construct it
// before the fork, and call set() in the child, whose argv it overwrites.
class ProcessTitle {
 public:
  ProcessTitle() {
    std::ifstream file("/proc/self/cmdline");
    bytes_ = std::string(std::istreambuf_iterator<char>(file), {}).size();
  }

  void set(const char* title) const {
    ::prctl(PR_SET_NAME, title);
    if (bytes_ > 0) std::strncpy(program_invocation_name, title, bytes_ - 1);
  }

 private:
  std::size_t bytes_ = 0;
};

}  // namespace clusterkit::cli
