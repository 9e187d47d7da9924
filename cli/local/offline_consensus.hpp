// A consensus plugin that is not started: asked what the entries of a log are, and what a store needs so that its
// node wakes up as the only voter (clusterkit/consensus.h, CK_CONSENSUS_RECOVERY).
#pragma once

#include <clusterkit/consensus.h>

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/cluster_types.hpp"
#include "cluster/model/node.hpp"
#include "datadir/offline_host.hpp"
#include "host/instance/plugin_instance.hpp"
#include "options/options.hpp"

namespace clusterkit::cli {

// The plugin cannot do it for this log; the text says why and what to do.
class RecoveryRefused : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

class OfflineConsensus {
 public:
  // `host` outlives it. Throws PluginError when the plugin cannot recover.
  OfflineConsensus(OfflineHost& host, const ck_component& component, const CheckedOptions& options);
  ~OfflineConsensus();

  bool hasEngine() const { return hasEngine_; }  // clusterkit/consensus_engine.h

  OfflineConsensus(const OfflineConsensus&) = delete;
  OfflineConsensus& operator=(const OfflineConsensus&) = delete;

  // Nothing: an entry of the consensus' own. Borrows from the entry. Throws RecoveryRefused.
  std::optional<std::string_view> commandOf(const StoredEntry& entry);

  // How many members, voters and learners, there are after this log, which continues the image's snapshot.
  std::size_t membersOf(const StoreImage& image, std::span<const StoredEntry> log);

  // SnapshotMeta::config of a snapshot that begins the log of a cluster with this node alone.
  std::string soleConfig(LogIndex index, const NodeSpec& node);

 private:
  bool hasEngine_ = false;
  OfflineHost& host_;
  std::unique_ptr<HostServices> services_;
  std::unique_ptr<PluginInstance> instance_;
  const ck_consensus_recovery_1* table_ = nullptr;
};

}  // namespace clusterkit::cli
