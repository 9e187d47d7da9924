// The host's side of clusterkit.consensus.engine/1, the optional table of a consensus plugin that keeps its
// log in an external engine such as etcd.
#pragma once

#include <clusterkit/consensus_engine.h>

#include <memory>

#include "host/instance/plugin_call.hpp"
#include "host/instance/plugin_instance.hpp"
#include "host/ports/engine_status.hpp"

namespace clusterkit {

// EnginePort asks the plugin for the engine's status, and logs when a problem begins or ends. It caches the
// status for 50 ms, so callers may ask in every turn of the loop. It is constructed on the control thread,
// and then used only on the node loop. The instance and everything in `parts` must outlive it.
class EnginePort {
 public:
  // Creates the port, or returns null if the instance does not offer the table. Throws PluginError if the
  // table is invalid or the first call of `status` fails.
  static std::unique_ptr<EnginePort> of(PluginInstance& instance, const HostParts& parts);
  EnginePort(PluginInstance& instance, const HostParts& parts, const ck_consensus_engine_1& table);

  // Returns the cached status, which is never null, without calling the plugin. Until the first present(), it
  // reports no problem.
  const SharedEngineStatus& last() const { return status_; }
  // Returns the current status, which is never null, and calls the plugin if the cache has expired. If that
  // call fails, the status has the problem EngineProblem::Other.
  const SharedEngineStatus& present();
  // Makes the next present() call the plugin.
  void expire() { freshUntil_ = {}; }
  // Set this while another node is to replace a trial log by the cluster's log. The plugin takes the trial
  // log for another generation, and would advise emptying the data directory.
  void setAwaitsLog(bool awaits) { awaitsLog_ = awaits; }

 private:
  SharedEngineStatus ask();  // Returns null if the plugin's call fails.
  void logChange(const EngineStatus& next) const;

  PluginInstance& instance_;
  const HostParts parts_;
  const ck_consensus_engine_1& table_;
  CallMeter meter_;
  SharedEngineStatus status_;
  MonotonicTime freshUntil_{};
  bool awaitsLog_ = false;
};

}  // namespace clusterkit
