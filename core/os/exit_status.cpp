#include "os/exit_status.hpp"

namespace clusterkit {

std::string describe(const ExitStatus& status) {
  switch (status.kind) {
    case ExitStatus::Kind::code: return "exit code " + std::to_string(status.number);
    case ExitStatus::Kind::signal: return "killed by signal " + std::to_string(status.number);
    case ExitStatus::Kind::unknown: break;
  }
  return "exit status lost";
}

}  // namespace clusterkit
