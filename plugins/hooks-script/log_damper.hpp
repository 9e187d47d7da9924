// Keeps a failing copy or drop hook from logging the same lines for every partition and every attempt.
#pragma once

#include <cstdint>
#include <mutex>
#include <set>
#include <string>
#include <string_view>

namespace clusterkit::script {

// Each sink has one LogDamper. A failed call starts a period in which each line is logged only once, and at
// most kMaxLines are logged. Lines that differ only in their numbers count as the same. Outside a period, all
// lines are logged. The class is thread-safe. Times are those of Host::now().
class LogDamper {
 public:
  static constexpr std::uint64_t kPeriod = 60'000'000'000;
  static constexpr std::size_t kMaxLines = 40;

  // Returns true if the failure starts a period.
  bool noteFailure(std::uint64_t now);
  bool admits(std::string_view line, std::uint64_t now);

 private:
  std::mutex mutex_;
  std::uint64_t until_ = 0;
  std::set<std::string> logged_;
};

}  // namespace clusterkit::script
