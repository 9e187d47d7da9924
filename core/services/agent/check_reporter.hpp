// Connects the checks of this node's services with the cluster.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "cluster/model/services.hpp"
#include "cluster/replication/coordinator.hpp"
#include "facade/cluster.hpp"
#include "facade/service_api.hpp"
#include "runtime/loop_mailbox.hpp"
#include "runtime/timer.hpp"
#include "services/agent/configured_services.hpp"
#include "services/agent/instance_returns.hpp"
#include "services/agent/output_reporter.hpp"
#include "services/agent/run_reporter.hpp"
#include "services/agent/saved_reports.hpp"
#include "services/checks/check_runner.hpp"

namespace clusterkit {

// CheckReporter runs the checks, and replicates changes of their status at once, and of their output at a
// limited rate. It also registers the services of the configuration, and deregisters services that have been
// critical for too long. Create, use and destroy it on the loop of the checks, which is not the node loop.
class CheckReporter {
 public:
  struct Self {
    NodeId node;
    std::uint64_t boot = 0;
    std::filesystem::path reportsFile;
    // The cluster learned of this run of the node at this index. It is unset if that has not happened yet.
    std::optional<LogIndex> beganAt;
  };
  // All references must outlive the object.
  CheckReporter(EventLoop& loop, const Coordinator& coordinator, const facade::Cluster& api, Log& log,
                Self self, ConfiguredServices configured);

  // Applies a reloaded configuration, and registers its services again where they differ.
  void configure(ConfiguredServices configured);
  void changed();  // Reports that the cluster's services have changed. The checks follow shortly afterwards.
  // Takes a service's report for a TTL check. If the status changes, `done` is called when the cluster has
  // applied the change or the proposal has failed, and otherwise at once. Fails with NotFound if this node
  // has no such TTL check.
  void report(const facade::CheckReport& report, MonotonicTime deadline, facade::Callback<CheckStatus> done);

 private:
  struct Waiting {
    std::string check;
    CheckStatus status;
    facade::Callback<CheckStatus> done;
  };

  void follow();
  void registerConfigured(const ClusterState& state);
  void reportInitialStatuses(const ServiceRecord& present, const ServiceRecord& service);
  void registerOne(ServiceRecord service);
  void act();
  void verifyFollowedService();
  void proposeStatuses(MonotonicTime deadline);
  void onStatusesProposed(const facade::Answer<Outcome>& response);
  void respondToWaiting();
  void removeExpired();
  InstanceReturns::Propose proposer();
  void propose(CommandBody command, MonotonicTime deadline, facade::Callback<Outcome> done);
  void tryAgain();

  EventLoop& loop_;
  const Coordinator& coordinator_;
  const facade::Cluster& api_;
  Log& log_;
  const Self self_;
  ConfiguredServices configured_;
  CheckRunner runner_;
  SavedReports reports_;
  InstanceReturns returns_;
  RunReporter runs_;
  OutputReporter outputs_;
  PersistentMap<ServicePointer> services_;  // The checks reflect this version of all nodes' services.
  bool behind_ = false;                     // The cluster has a newer version.
  bool begun_ = false;                      // A state has included this run of the node.
  bool verified_ = false;                   // The followed service has passed a check in this run.
  bool awaitsCheckIds_ = false;  // A check moves between two services, and needs another registration.
  bool wasRefused_ = false;      // The cluster has refused the registration of a configured service.
  bool registered_ = false;      // The configured services have been proposed.
  std::vector<SetCheckStatuses::Change> statusesInFlight_;  // This is the one proposal in flight, or empty.
  std::vector<Waiting> waiting_;
  MonotonicTime nextStatusesAt_{};  // The next proposal of statuses must not begin earlier.
  LoopTimer pause_, retry_;
  LoopMailbox mailbox_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
