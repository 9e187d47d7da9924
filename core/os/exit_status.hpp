// How a process ended.
#pragma once

#include <signal.h>

#include <string>

namespace clusterkit {

struct ExitStatus {
  enum class Kind { code, signal, unknown };  // unknown: somebody else in this process has waited for it
  Kind kind = Kind::unknown;
  int number = 0;
};

// Of what waitid has found.
inline ExitStatus statusOf(const siginfo_t& info) {
  return {info.si_code == CLD_EXITED ? ExitStatus::Kind::code : ExitStatus::Kind::signal, info.si_status};
}

std::string describe(const ExitStatus& status);  // "exit code 3", "killed by signal 9"

}  // namespace clusterkit
