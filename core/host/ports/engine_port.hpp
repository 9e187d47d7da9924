// The optional table clusterkit.consensus.engine/1 of a consensus instance. It keeps the last status for a moment, so
// callers may ask at every turn, and it logs when a problem begins or ends. [loop]; constructed on [ctl].
#pragma once

#include <clusterkit/consensus_engine.h>

#include <memory>

#include "host/instance/plugin_call.hpp"
#include "host/instance/plugin_instance.hpp"
#include "host/ports/engine_status.hpp"

namespace clusterkit {

class EnginePort {
 public:
  // Null when the instance does not offer the table. The instance outlives the port. Throws PluginError.
  static std::unique_ptr<EnginePort> of(PluginInstance& instance, const HostParts& parts);
  EnginePort(PluginInstance& instance, const HostParts& parts, const ck_consensus_engine_1& table);

  const SharedEngineStatus& last() const { return status_; }  // never null; does not call the plugin
  const SharedEngineStatus& present();
  void expire() { freshUntil_ = {}; }

 private:
  SharedEngineStatus ask();  // null: the plugin has failed
  void logChange(const EngineStatus& next) const;

  PluginInstance& instance_;
  const HostParts parts_;
  const ck_consensus_engine_1& table_;
  CallMeter meter_;
  SharedEngineStatus status_;
  MonotonicTime freshUntil_{};
};

}  // namespace clusterkit
