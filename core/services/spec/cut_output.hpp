// Marks the output of a check that the cluster has stored only in part. Everything is pure.
#pragma once

#include <string_view>

namespace clusterkit {

// This ends such an output. It is part of the replicated state, so the words must not change.
inline constexpr std::string_view kCutMark = " [cut: service_quota is used up]";

// Returns true if `stored` is `output`, or what a full quota has left of it.
inline bool isStoredAs(std::string_view output, std::string_view stored) {
  if (output == stored) return true;
  return stored.ends_with(kCutMark) && output.size() > stored.size() &&
         output.starts_with(stored.substr(0, stored.size() - kCutMark.size()));
}

}  // namespace clusterkit
