// The checks of this node's services and what follows from them: the cluster is told of changes only, and services that were
// critical for too long are removed. Everything on one loop, which is not the node's.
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
#include "services/agent/saved_reports.hpp"
#include "services/checks/check_runner.hpp"

namespace clusterkit {

class CheckReporter {
 public:
  struct Self {
    NodeId node;
    std::uint64_t boot = 0;
    std::filesystem::path reportsFile;
    std::optional<LogIndex> beganAt;  // this run of the node; nothing: the cluster does not know of it yet
  };
  // What is given outlives it.
  CheckReporter(EventLoop& loop, const Coordinator& coordinator, const facade::Cluster& api, Log& log,
                Self self, ConfiguredServices configured);

  void configure(ConfiguredServices configured);
  void changed();  // the cluster has other services than before
  void report(const SetCheckStatuses::Change& report, MonotonicTime deadline,
              facade::Callback<CheckStatus> done);

 private:
  struct Waiting {
    std::string check;
    CheckStatus status;
    facade::Callback<CheckStatus> done;
  };

  void follow();
  void registerConfigured(const ClusterState& state);
  void registerOne(ServiceRecord service);
  void act();
  void tell(MonotonicTime deadline);
  void told(const facade::Answer<Outcome>& answer);
  void removeExpired();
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
  PersistentMap<ServicePointer> services_;  // of all nodes, as the checks know them
  bool behind_ = false;                     // the cluster has others
  bool begun_ = false;                      // a state with this run of the node was seen
  // The configured services are on their way, as far as this level allows.
  std::optional<FeatureLevel> registeredAt_;
  std::vector<SetCheckStatuses::Change> telling_;  // on their way to the cluster
  std::vector<Waiting> waiting_;
  LoopTimer retry_;
  LoopMailbox mailbox_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
