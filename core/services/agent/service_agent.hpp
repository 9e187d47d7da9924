// The services of this node: starts their checks on a thread of their own once there are some, and hands reports to them.
#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "runtime/thread_loop.hpp"
#include "services/agent/check_reporter.hpp"

namespace clusterkit {

class ServiceAgent final : public facade::ServiceApi, public ClusterObserver {
 public:
  struct Self {
    NodeId node;
    MemberId member;
    std::uint64_t boot = 0;
    std::filesystem::path dataFolder;
  };
  // Registers itself with the coordinator; everything given outlives this object. [loop]
  ServiceAgent(EventLoop& loop, Coordinator& coordinator, const facade::Cluster& api, Log& log, Self self,
               ConfiguredServices configured);
  ~ServiceAgent() override;

  void configure(ConfiguredServices configured);  // after a reload [loop]
  void stop();                                    // ends the checks and their thread [ctl]

  std::string refusalOf(const ServiceRecord& service) const override;
  void reportCheck(SetCheckStatuses::Change report, MonotonicTime deadline,
                   facade::Callback<CheckStatus> done) override;
  std::optional<SetCheckStatuses::Change> lastReport(const std::string& check) const override;

  void onState(const ClusterState& state, Events events) override;
  void onRole(Role, Term, MemberId) override {}
  void onMembers(std::span<const Member>, LogIndex) override {}

 private:
  void follow(const ClusterState& state);
  bool hasConfiguredChecks() const;
  bool lacksConfigured(const ClusterState& state) const;
  void begin();

  EventLoop& loop_;
  Coordinator& coordinator_;
  const facade::Cluster& api_;
  Log& log_;
  const Self self_;
  Published<ConfiguredServices> configured_;
  mutable std::mutex reportsMutex_;
  std::map<std::string, SetCheckStatuses::Change> reports_;  // guarded by reportsMutex_; by check
  LogIndex seen_;                                            // of the services
  PersistentMap<ServicePointer> services_;                   // of all nodes, as follow() saw them last
  FeatureLevel level_ = 0;
  std::optional<LogIndex> beganAt_;  // when the cluster has learnt that this run of the node has begun
  std::unique_ptr<RunningLoop> thread_;
  std::unique_ptr<CheckReporter> checks_;  // used on that thread
  Lifetime lifetime_;
};

}  // namespace clusterkit
