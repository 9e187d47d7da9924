// The consensus on an engine, as a base for the class of a plugin:
//
//   class Plugin final : public EngineConsensus {
//    public:
//     static const ck_option options[];
//     static const void* extension(const char* wanted) { return extensionOf<Plugin>(wanted); }
//     explicit Plugin(const Setup& setup) : EngineConsensus(setup.host, settingsFrom(setup), engineFrom(setup)) {}
//   };
//   CK_CONSENSUS(Plugin, "etcd", ..., CK_COMPONENT_NEEDS_STORE | CK_COMPONENT_NEEDS_TRANSPORT);
//
// It starts and stops the engine, and offers the tables clusterkit.consensus.engine/1 and .recovery/1.
#pragma once

#include <clusterkit/consensus.hpp>
#include <memory>

#include "log/engine.hpp"
#include "log/settings.hpp"

namespace clusterkit::etcd {

class EngineConsensus : public Consensus {
 public:
  EngineConsensus(Host host, LogSettings settings, std::unique_ptr<Engine> engine);  // throws Error
  ~EngineConsensus() override;

  template <class Plugin>
  static const void* extensionOf(const char* wanted);
};

}  // namespace clusterkit::etcd
