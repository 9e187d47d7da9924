// Handles fields of a registration that cannot take effect. From feature level 2 on, they are refused. Below
// that level, the older nodes of the cluster accept the registration and ignore the field. A program that
// starts during an upgrade must not fail because its node is a newer one. So this node ignores the field,
// too, and logs that.
#pragma once

#include <functional>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cluster/fields/feature_level.hpp"
#include "consul/wire/request_fields.hpp"

namespace clusterkit::consul {

// Collects the ignored fields of one request. It is not thread-safe.
class IgnoredFields {
 public:
  explicit IgnoredFields(FeatureLevel level) : level_(level), upgraded_(level >= 2) {}

  // Handles a field that no version supports. From feature level 2 on, it throws RequestError 400 with
  // `refusal`.
  void refuse(const std::string& field, const std::string& refusal);
  // Handles the fields that are set and not in `known`. From feature level 2 on, it throws JsonError for
  // those that RequestFields::refuseMeaningful() refuses. The others are only recorded.
  void refuseOthers(const RequestFields& fields, std::string_view known);
  // Tells whether to read a field that takes effect from feature level 2 on. Below that level, a field that
  // is set is recorded as ignored.
  bool takes(const RequestFields& fields, std::string_view name);
  // Throws RequestError 500 below feature level 2, because older nodes refuse `what`, too.
  void requireUpgrade(const std::string& what) const;

  FeatureLevel level() const { return level_; }
  const std::vector<std::string>& names() const { return names_; }

 private:
  void add(std::string_view name);

  const FeatureLevel level_;
  const bool upgraded_;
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
