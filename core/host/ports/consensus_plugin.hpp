// One instance of a consensus plugin, and what can be asked of it before it is started.
#pragma once

#include <clusterkit/consensus_swap.h>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include "base/cluster_types.hpp"
#include "host/instance/plugin_instance.hpp"
#include "host/ports/consensus_meters.hpp"
#include "host/ports/engine_port.hpp"
#include "host/ports/shifted_store.hpp"

namespace clusterkit {

class ConsensusPort;

// This is the address of the placeholder member that bootstraps a trial log. No transport gets it.
inline constexpr const char* kTrialEndpoint = "trial.invalid:1";

// TrialKind says how running instances test a plugin's options; see node/swap/README.md.
enum class TrialKind {
  None,           // The plugin has a probe, or nothing outside the node.
  ReadOnly,       // The plugin has no engine, so the trial only starts it.
  ReplacedLog,    // The real log replaces the trial log.
  KeptLog,        // The trial log becomes the real log, and lists all nodes.
  KeptVotingLog,  // The trial log becomes the real log, and has one node as its only voter.
};

constexpr bool keepsTrialLog(TrialKind kind) {
  return kind == TrialKind::KeptLog || kind == TrialKind::KeptVotingLog;
}

// ConsensusPlugin is created and destroyed on the control thread, and used on the loop. Only a ConsensusPort
// starts it.
class ConsensusPlugin {
 public:
  // `port` receives the upcalls, and is null for an instance that is never started. Throws PluginError.
  ConsensusPlugin(const ck_component& component, const ck_config& config, HostParts parts,
                  ConsensusPort* port, HostServices::FatalHandler onFatal);

  PluginInstance& instance() { return instance_; }
  const std::string& id() const { return instance_.name().id; }
  // Returns true if the plugin cannot begin a log with a snapshot; see log_shift.hpp.
  bool needsShift();
  // Returns true if a log of this plugin can only begin with a single member.
  bool needsSoleFounder() const { return swap_ == nullptr; }
  bool hasEngine() const { return engine_ != nullptr; }
  TrialKind trialKind();
  bool needsTrial() { return trialKind() != TrialKind::None; }

  // Checks whether a log could begin; see ck_consensus_swap_1. `done` gets the ticket as value0, and never
  // runs inside this call. It fails for a plugin that needs a trial.
  void probe(ClusterId log, std::uint64_t maxMessage, std::uint32_t flags, CallHandler done);
  // These return SnapshotMeta::config for the snapshot at `index` with which a log begins.
  Result<std::string> firstConfig(LogIndex index, std::uint64_t ticket, std::span<const Member> members);
  Result<std::string> soleConfig(LogIndex index, const Peer& founder);

 private:
  friend class ConsensusPort;
  friend struct ConsensusUpcalls;
  const ck_consensus_recovery_1* recovery() const;

  const HostParts parts_;
  const std::uint32_t needs_;  // These are the flags CK_COMPONENT_NEEDS_*.
  std::optional<bool> needsShift_;
  std::unique_ptr<ShiftedStore> shiftedStore_;  // The instance may use it until it is destroyed.
  HostServices host_;
  PluginInstance instance_;
  const ck_consensus_1* const table_;
  const ck_consensus_swap_1* const swap_;
  ConsensusMeters meters_;
  const std::unique_ptr<EnginePort> engine_;
};

}  // namespace clusterkit
