// Handles the unknown fields of a registration. Those that would change something are refused. The others are
// ignored, because clients rely on that, and the node logs them.
#pragma once

#include <functional>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "consul/wire/request_fields.hpp"

namespace clusterkit::consul {

// Collects the ignored fields of one request. It is not thread-safe.
class IgnoredFields {
 public:
  // Handles the fields that are set and not in `known`. Throws JsonError for those that
  // RequestFields::refuseMeaningful() refuses, and records the others.
  void refuseOthers(const RequestFields& fields, std::string_view known);

  const std::vector<std::string>& names() const { return names_; }

 private:
  std::vector<std::string> names_;  // only the first few
};

// Logs the ignored fields of each registration once, because programs repeat their registrations. It is
// thread-safe.
class IgnoredFieldsLog {
 public:
  using Write = std::function<void(const std::string& registration, const std::string& fields)>;
  explicit IgnoredFieldsLog(Write write) : write_(std::move(write)) {}

  void logOnce(const std::string& registration, const IgnoredFields& ignored);

 private:
  const Write write_;
  std::mutex mutex_;
  std::set<std::pair<std::string, std::string>> logged_;
};

}  // namespace clusterkit::consul
