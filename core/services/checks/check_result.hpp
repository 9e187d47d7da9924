// What one run of a check has found out.
#pragma once

#include <string>
#include <string_view>

#include "services/spec/service_check.hpp"

namespace clusterkit {

struct CheckResult {
  CheckStatus status = CheckStatus::Critical;
  std::string output = {};  // valid UTF-8, at most kMaxCheckOutput bytes
  bool missed = false;      // the node could not make the run: `output` says why, and `status` means nothing
};

// The beginning of `said` as it may stand in a result. Bytes that are no UTF-8 become U+FFFD.
std::string checkOutput(std::string_view said);

CheckResult failedRun(std::string_view problem);
CheckResult missedRun(std::string_view shortage);

}  // namespace clusterkit
