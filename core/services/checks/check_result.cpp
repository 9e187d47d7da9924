#include "services/checks/check_result.hpp"

#include "base/utf8.hpp"

namespace clusterkit {

std::string checkOutput(std::string_view said) { return cutUtf8(said, kMaxCheckOutput); }

CheckResult failedRun(std::string_view problem) { return {CheckStatus::Critical, checkOutput(problem)}; }

CheckResult missedRun(std::string_view shortage) {
  return {CheckStatus::Critical, checkOutput(shortage), true};
}

}  // namespace clusterkit
