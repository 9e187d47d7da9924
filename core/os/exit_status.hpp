// How a process ended.
#pragma once

#include <signal.h>

#include <string>

namespace clusterkit {

struct ExitStatus {
  // With `unknown`, other code in this process has already waited for the child.
  enum class Kind { code, signal, unknown };
  Kind kind = Kind::unknown;
  // The exit code or the signal's number, depending on `kind`.
  int number = 0;
};

// Converts the result of waitid().
inline ExitStatus statusOf(const siginfo_t& info) {
  return {info.si_code == CLD_EXITED ? ExitStatus::Kind::code : ExitStatus::Kind::signal, info.si_status};
}

std::string describe(const ExitStatus& status);  // Returns "exit code 3" or "killed by signal 9".

}  // namespace clusterkit
