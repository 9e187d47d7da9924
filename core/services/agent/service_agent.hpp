// The node loop's and the API's side of this node's services.
#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "runtime/thread_loop.hpp"
#include "services/agent/check_reporter.hpp"
#include "services/agent/report_relay.hpp"

namespace clusterkit {

// ServiceAgent starts the thread of the checks once this node has a check or an instance to take back, and
// forwards changes and reports to it. The functions of facade::ServiceApi may be called from any thread, and
// the others on the node loop unless noted.
class ServiceAgent final : public facade::ServiceApi, public ClusterObserver {
 public:
  struct Self {
    NodeId node;
    MemberId member;
    std::uint64_t boot = 0;
    std::filesystem::path dataDirectory;
  };
  // Registers the agent as an observer of the coordinator. All references must outlive the agent.
  ServiceAgent(EventLoop& loop, Coordinator& coordinator, const facade::Cluster& api, Log& log, Self self,
               ConfiguredServices configured);
  ~ServiceAgent() override;

  void configure(ConfiguredServices configured);  // Applies a reloaded configuration.
  void stop();                                    // Ends the checks, and joins their thread. [ctl]

  std::string refusalOf(const ServiceRecord& service) const override;
  void reportCheck(facade::CheckReport report, MonotonicTime deadline,
                   facade::Callback<CheckStatus> done) override;
  void forwardReport(NodeId node, facade::CheckReport report, facade::Callback<CheckStatus> done) override;
  std::optional<SetCheckStatuses::Change> lastReport(const std::string& check) const override;
  void warnOfHiddenTarget(const ServiceRecord& instance, const CheckSpec& check) override;

  void onState(const ClusterState& state, Events events) override;
  void onRole(Role, Term, MemberId) override {}
  void onMembers(std::span<const Member>, LogIndex) override {}

 private:
  void follow(const ClusterState& state);
  bool needsRegistration(const ClusterState& state) const;
  bool lacksConfigured(const ClusterState& state) const;
  void begin();
  // These two need reportsMutex_.
  void keepReport(const SetCheckStatuses::Change& report);
  void forgetReport(const std::string& check);

  EventLoop& loop_;
  Coordinator& coordinator_;
  const facade::Cluster& api_;
  Log& log_;
  const Self self_;
  Published<ConfiguredServices> configured_;
  mutable std::mutex reportsMutex_;
  // This has the last report of each check, as far as it fits. reportsMutex_ guards it and its size.
  std::map<std::string, SetCheckStatuses::Change> reports_;
  std::size_t reportBytes_ = 0;
  LogIndex seen_;                           // The services or their checks last changed at this index.
  PersistentMap<ServicePointer> services_;  // follow() last saw this version of all nodes' services.
  FeatureLevel level_ = 0;
  bool unverified_ = false;
  std::optional<LogIndex> beganAt_;  // The cluster learned of this run of the node at this index.
  std::unique_ptr<RunningLoop> thread_;
  std::unique_ptr<CheckReporter> checks_;  // Only thread_ uses it.
  ReportRelay relay_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
