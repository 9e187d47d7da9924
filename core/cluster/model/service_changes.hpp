// Remembers which instances of a service have changed, so that a watcher gets only those. The functions are
// pure, and their cost follows the number of changes, not the size of the service.
//
// A service's log is bounded by the number of its instances, and goes with the last one. A service gets its
// log with its second instance, because the list of one instance is no longer than its change.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "cluster/model/services.hpp"

namespace clusterkit {

// Describes a change or the removal of an instance whose record was `before`. The record itself stays the
// same if the instance's node has changed.
InstanceChange changeOf(const ServiceRecord& before);
InstanceChange additionOf(const ServiceRecord& added);

// Records changes of `service` at the index `at`. Call it right after each change of `index.byName`. `growth`
// is the number of instances that the service has gained by these changes, or lost if it is negative.
void recordChanges(ServiceIndex& index, LogIndex at, const std::string& service,
                   std::vector<InstanceChange> changes, int growth);

// Returns the service's log if it has all changes after `since`, and null otherwise.
const ChangeLog<InstanceChange>* logSince(const ClusterState& state, std::string_view service,
                                          LogIndex since);

// An InstanceDelta turns an earlier result of findInstances() into the present one. Both lists are sorted by
// node and id. They may name instances that have not changed, or that the earlier result did not have.
struct InstanceDelta {
  struct Removed {
    NodeId node;
    std::string id;
  };
  std::vector<ServiceView> instances;
  std::vector<Removed> removed;

  bool empty() const { return instances.empty() && removed.empty(); }
};
// `changes` comes from ChangeLog::since() of the queried service's log.
InstanceDelta deltaOf(const ClusterState& state, const ServiceQuery& query,
                      const std::vector<InstanceChange>& changes);

}  // namespace clusterkit
