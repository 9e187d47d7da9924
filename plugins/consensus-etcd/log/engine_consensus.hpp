// The consensus on an Engine, as the base class of a plugin:
//
//   class Plugin final : public EngineConsensus {
//    public:
//     static const ck_option options[];
//     static const void* extension(const char* wanted) { return extensionOf<Plugin>(wanted); }
//     explicit Plugin(const Setup& setup)
//         : EngineConsensus(setup.host, settingsFrom(setup), engineFrom(setup)) {}
//   };
//   CK_CONSENSUS(Plugin, "etcd", ..., CK_COMPONENT_NEEDS_STORE | CK_COMPONENT_NEEDS_TRANSPORT);
//
// It starts and stops the engine, and offers the tables clusterkit.consensus.engine/1 and .recovery/1.
#pragma once

#include <clusterkit/consensus.hpp>
#include <clusterkit/consensus_engine.hpp>
#include <cstdint>
#include <memory>
#include <string_view>

#include "log/engine.hpp"
#include "log/recovery.hpp"
#include "log/settings.hpp"
#include "log/takeover.hpp"

namespace clusterkit::etcd {

class LogNode;

// Passes the host's calls to a LogNode. It owns the engine, and runs on the node loop. Requests fail with
// CK_UNAVAILABLE until the local log is loaded, and after stop().
class EngineConsensus : public Consensus {
 public:
  EngineConsensus(Host host, LogSettings settings, std::unique_ptr<Engine> engine);
  ~EngineConsensus() override;

  // Returns the extension table named `wanted`, or null. `Plugin` is the class that CK_CONSENSUS names.
  template <class Plugin>
  static const void* extensionOf(const char* wanted) {
    if (std::string_view(wanted) == CK_CONSENSUS_RECOVERY) return &recovery::table<Plugin>;
    if (std::string_view(wanted) == CK_CONSENSUS_SWAP) return &takeoverTable<Plugin>;
    return sdk::engineTable<Plugin>(wanted);
  }

  void start(const ck_cluster_boot& boot) override;
  void propose(const ck_span* commands, std::uint64_t count, ck_token first) override;
  void barrier(ck_token token) override;
  void changeMembers(const ck_member_change& change, ck_token token) override;
  void stepDown(std::uint64_t to, ck_token token) override;
  void applied(std::uint64_t index) override;
  void compact(const ck_snap_meta& meta) override;
  void onMessage(std::uint64_t from, std::uint32_t lane, Buffer message) override;
  void onPeer(std::uint64_t member, bool up) override;
  void onDurable(std::uint64_t uptoSeq, const ck_error* error) override;
  void onStoreWritable() override;
  void onTransportWritable(std::uint64_t member, std::uint32_t lane) override;
  ck_status status(ck_consensus_status& out) override;
  void stop(ck_token token) override;
  void probe(const ck_swap_probe& request, ck_token token) noexcept;

  // Returns the state of the engine for the host. Before start() and after stop() it has only the name and
  // what follows from the settings.
  EngineReport engineReport() const;

 protected:
  Engine& engine() { return *engine_; }

 private:
  template <class Event>
  void handle(Event&& event);
  // Returns whether requests are accepted. If not, it has failed `token`.
  bool serves(ck_token token) const;
  void startEngine();
  void finishStop();

  Host host_;
  const LogSettings settings_;
  std::unique_ptr<Engine> engine_;
  std::unique_ptr<LogNode> node_;  // Null before start().
  TakeoverProbe probe_{host_, settings_, *engine_};
  bool engineRuns_ = false;
  bool stopping_ = false;
  ck_token stopToken_ = 0;
  Timer stopTimer_;
};

}  // namespace clusterkit::etcd
