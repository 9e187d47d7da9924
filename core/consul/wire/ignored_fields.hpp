// What a registration asks for and cannot get. From feature level 2 on, it is refused. Below that level the older nodes
// of the cluster take the registration and ignore the field. A program that starts in the middle of an upgrade must not
// fail for being beside a newer node. So this node ignores the field, too, and tells its operator.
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

// For one request.
class IgnoredFields {
 public:
  explicit IgnoredFields(FeatureLevel level) : upgraded_(level >= 2) {}

  // No version serves the field: 400 with `refusal`.
  void refuse(const std::string& field, const std::string& refusal);
  // Likewise for those that are set, not in `known`, and meaningful. The other unknown ones are always only told of.
  void refuseOthers(const RequestFields& fields, std::string_view known);
  // For a field that takes effect from feature level 2 on: it is set, and is to be read.
  bool takes(const RequestFields& fields, std::string_view name);
  // Older nodes refuse `what`, too: 500 below feature level 2.
  void requireUpgrade(const std::string& what) const;

  const std::vector<std::string>& names() const { return names_; }

 private:
  void add(std::string_view name);

  const bool upgraded_;
  std::vector<std::string> names_;  // the first few
};

// Tells of each registration once: programs repeat theirs. [any thread]
class IgnoredFieldsLog {
 public:
  using Write = std::function<void(const std::string& registration, const std::string& fields)>;
  explicit IgnoredFieldsLog(Write write) : write_(std::move(write)) {}

  void tell(const std::string& registration, const IgnoredFields& ignored);

 private:
  const Write write_;
  std::mutex mutex_;
  std::set<std::pair<std::string, std::string>> told_;
};

}  // namespace clusterkit::consul
