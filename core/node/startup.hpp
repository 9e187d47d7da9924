// The first steps of a node's start.
#pragma once

#include <functional>
#include <string>

#include "config/chosen_plugins.hpp"
#include "datadir/identity.hpp"
#include "host/ports/plugin_stack.hpp"
#include "node/directory_keeper.hpp"
#include "node/membership_log.hpp"
#include "node/node_base.hpp"
#include "node/swap/standbys.hpp"
#include "swap/log_record.hpp"

namespace clusterkit {

// Startup owns the store, transport and consensus plugins and the node's identity. It opens the store, loads
// the identity and starts the transport. It reports failures through NodeBase::fail(). Use it on the node
// loop.
class Startup {
 public:
  // Creates the plugin instances on the thread that creates the node, and starts nothing. Throws ConfigError
  // if a plugin rejects its options, and PluginError for other failures. All arguments must outlive the
  // object.
  Startup(NodeBase& base, const Settings& settings, const ChosenPlugins& plugins);

  // Reads and checks the data directory and the store. Only then stores the identity with a new boot number,
  // and starts the transport. Then calls `then`, unless the node has failed.
  void open(std::function<void()> then);
  // Stores identity(). Then calls `then`, unless that has failed or a started node is stopping.
  void save(std::function<void()> then);
  // Returns what a consensus has to know about this node and this run.
  ClusterBoot bootOf(BootKind kind, ClusterId cluster) const;
  // Starts the consensus. Returns false, and fails the node, if the plugin refuses.
  bool startConsensus(BootKind kind, ClusterId cluster);
  // Stores the number of the log that a joining node is about to receive, and then works like save().
  void saveWithLog(std::uint64_t number, std::function<void()> then);
  // Returns true, and fails the node, if the store cannot safely receive a snapshot before the consensus
  // starts.
  bool refusesToFetch();
  // Reports that the store now holds `log`, of the configured consensus. See CK_RUN_RESTORED for `restored`.
  void consensusChanged(const LogName& log, bool restored);

  DirectoryKeeper& folder() { return directoryKeeper_; }
  PluginStack& stack() { return stack_; }
  Standbys& standbys() { return standbys_; }
  SwapParts swapParts() { return {base_.loop, base_.log, base_.coordinator, stack_}; }
  // This and the following accessors are valid once open() has called `then`.
  Identity& identity() { return identity_; }
  const TransportAddress& transport() const { return plugins_.address; }
  const RunningPlugins& plugins() const { return plugins_; }
  const LogName& log() const { return log_.name; }
  Peer self() const { return {identity_.member, transport().endpoint, transport().publicKey}; }
  // Returns the boot number of the data directory's previous run, or 0 if there was none.
  std::uint64_t previousBoot() const { return previousBoot_; }
  // Returns true if the store holds a cluster's log or snapshot, so that the node resumes its membership.
  bool restarted() const { return restarted_; }
  // Returns true if the data directory has been a member, but its store no longer holds a log.
  bool lostItsLog() const { return lostItsLog_; }

 private:
  PluginStack makeStack(const ChosenPlugins& plugins);
  Standbys::Hooks standbyHooks();

  // Each step ends with a call of nextStep(), at once or later, or fails the node.
  void nextStep();
  void takeDirectory();
  void openStore();
  void readIdentity();
  void readLogRecord();
  void readRestoreMark();
  void checkStore();
  void checkMembership();
  void finishLogChange();
  void confirmDirectory();
  void saveBootNumber();
  void startTransport();

  void storeFailed(const Failure& why);
  void pluginFailed(const std::string& reason, PluginExit exit);
  void blameStore(const std::string& fault);

  NodeBase& base_;
  const Settings& settings_;
  const ck_config storeConfig_, transportConfig_, consensusConfig_;
  RunningPlugins plugins_;
  DirectoryKeeper directoryKeeper_;
  PeerNamingLog stackLog_{base_.log, base_.coordinator};
  PluginStack stack_;
  Standbys standbys_;
  std::function<void()> opened_;
  std::size_t stepsBegun_ = 0;
  Identity identity_;
  StoredLog log_;
  std::uint64_t previousBoot_ = 0;
  bool hasIdentity_ = false, restarted_ = false, lostItsLog_ = false, restored_ = false;
};

}  // namespace clusterkit
