#include "log_damper.hpp"

#include <utility>

namespace clusterkit::script {

bool LogDamper::noteFailure(std::uint64_t now) {
  const std::lock_guard lock(mutex_);
  if (now < until_) return false;
  until_ = now + kPeriod;
  logged_.clear();
  return true;
}

bool LogDamper::admits(std::string_view line, std::uint64_t now) {
  const std::lock_guard lock(mutex_);
  if (now >= until_) return true;
  if (logged_.size() == kMaxLines) return false;
  std::string pattern(line);
  std::erase_if(pattern, [](char c) { return c >= '0' && c <= '9'; });
  return logged_.insert(std::move(pattern)).second;
}

}  // namespace clusterkit::script
