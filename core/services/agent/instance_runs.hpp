// Decides which runs of this node's instances are alive. A run is a process that keeps an instance registered
// (ServiceRecord::runs), and only this node sees its reports.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cluster/model/service_registry.hpp"

namespace clusterkit {

// A run that reports is added to its instance. A run that has been silent for one TTL is ended, unless it was
// the last one to register or report. So a crashed process does not outlive its successor's deregistration,
// and the instance of a program that has crashed altogether stays listed. The class is pure.
class InstanceRuns {
 public:
  // Takes the replicated record of a new or changed instance. A run that is new to this node gets a full TTL.
  void put(const ServiceRecord& service, MonotonicTime now);
  void remove(const std::string& id);
  // Records a report of `run` for the instance `id`, to a check with this TTL.
  void heard(const std::string& id, std::uint64_t run, Duration ttl, MonotonicTime now);

  // Returns up to `limit` changes that the cluster should apply. An end is returned again until put() or
  // remove() shows it, and an addition after the run's next report.
  std::vector<SetCheckStatuses::RunChange> takeChanges(MonotonicTime now, std::size_t limit);
  // Returns when takeChanges() next has a result, or MonotonicTime::max() if only another call can cause one.
  MonotonicTime nextChange() const;

 private:
  using RunKey = std::pair<std::string, std::uint64_t>;  // The text is the ID of the instance.
  struct Instance {
    std::map<std::uint64_t, MonotonicTime> expiries;
    std::uint64_t latest = 0;  // This run was the last to register or report. It may have ended since.
  };

  void setExpiry(const std::string& id, Instance& instance, std::uint64_t run, MonotonicTime expiry);
  void setLatest(const std::string& id, Instance& instance, std::uint64_t run);

  std::map<std::string, Instance> instances_;
  std::set<std::pair<MonotonicTime, RunKey>> ends_;  // It has the expiries of all runs but the latest ones.
  std::map<RunKey, MonotonicTime> unlisted_;         // These runs have reported, but the cluster lacks them.
};

}  // namespace clusterkit
