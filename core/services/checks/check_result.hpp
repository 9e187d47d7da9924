// The result of one run of a check.
#pragma once

#include <string>
#include <string_view>

#include "services/spec/service_check.hpp"

namespace clusterkit {

struct CheckResult {
  CheckStatus status = CheckStatus::Critical;
  std::string output = {};  // The output is valid UTF-8 of at most kMaxCheckOutput bytes.
  // If this is true, the node could not run the check. `output` says why, and `status` is meaningless.
  bool missed = false;
  // The check is critical because `checks.targets` forbids all addresses of its target.
  bool forbidden = false;
};

// Truncates `said` to a valid output. Bytes that are not UTF-8 become U+FFFD.
std::string checkOutput(std::string_view said);

// Returns a critical result.
CheckResult failedRun(std::string_view problem);
// Returns the result of a run that the node lacked the resources for.
CheckResult missedRun(std::string_view shortage);

}  // namespace clusterkit
