// The first steps of a node's start.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "config/chosen_plugins.hpp"
#include "datadir/identity.hpp"
#include "host/ports/plugin_stack.hpp"
#include "node/directory_keeper.hpp"
#include "node/membership_log.hpp"
#include "node/node_base.hpp"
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

  // Takes the data directory, opens the store, stores the identity with a new boot number, and starts the
  // transport. Then calls `then`, unless the node has failed.
  void open(std::function<void()> then);
  // Stores identity(). Then calls `then`, unless that has failed or a started node is stopping.
  void save(std::function<void()> then);
  // Starts the consensus and stops it at once, without other nodes noticing, and completes the node's start.
  // A trial start calls it after open(), instead of entering the cluster.
  void rehearse();
  // Starts the consensus. Returns false, and fails the node, if the plugin refuses.
  bool startConsensus(BootKind kind, ClusterId cluster);
  // Stores the number of the log that a joining node is about to receive, and then works like save().
  void saveWithLog(std::uint64_t number, std::function<void()> then);
  // Returns true, and fails the node, if the store cannot safely receive a snapshot before the consensus
  // starts.
  bool refusesToFetch();
  // These report that the node has switched to the configured plugin. See CK_RUN_RESTORED for `restored`.
  void consensusChanged(const LogName& log, bool restored);
  void transportChanged();
  // Stops both transports, and starts the configured one at the port that the former one had. Then calls
  // `then`, unless the node has failed or is stopping.
  void takeOwnPort(std::function<void(const TransportAddress&)> then);

  DirectoryKeeper& folder() { return directoryKeeper_; }
  PluginStack& stack() { return stack_; }
  // This and the following accessors are valid once open() has called `then`.
  Identity& identity() { return identity_; }
  const TransportAddress& transport() const { return transport_; }
  const TransportAddress& nextTransport() const { return nextTransport_; }
  const RunningPlugins& plugins() const { return plugins_; }
  const LogName& log() const { return log_; }
  Peer self() const { return {identity_.member, transport_.endpoint, transport_.publicKey}; }
  // Returns the boot number of the data directory's previous run, or 0 if there was none.
  std::uint64_t previousBoot() const { return previousBoot_; }
  // Returns true if the store holds a cluster's log or snapshot, so that the node resumes its membership.
  bool restarted() const { return restarted_; }
  // Returns true if the data directory has been a member, but its store no longer holds a log.
  bool lostItsLog() const { return lostItsLog_; }

 private:
  PluginStack makeStack(const ChosenPlugins& plugins);
  void storeOpened(const StoreImage& image);
  void addFormerPlugins();
  void chooseConsensus(std::optional<Identity> found);
  void startFormerTransport();
  void dropFormerTransport(const PluginError& why);
  void afterStandbyStops(std::function<void()> step);
  void loadRestoreMark(std::optional<Identity> found);
  void identityLoaded(std::optional<Identity> found);
  bool refusesStore(const std::optional<Identity>& found);
  bool refusesToBootstrap();
  void pluginFailed(const std::string& reason, PluginExit exit);
  void blameStore(const std::string& fault);
  void startTransport();

  NodeBase& base_;
  const Settings& settings_;
  const ck_config storeConfig_, transportConfig_, consensusConfig_;
  RunningPlugins plugins_;
  DirectoryKeeper directoryKeeper_;
  PeerNamingLog stackLog_{base_.log, base_.coordinator};
  PluginStack stack_;
  StoreImage image_;
  std::function<void()> opened_;
  Identity identity_;
  TransportAddress transport_, nextTransport_;
  LogName log_;
  std::uint64_t previousBoot_ = 0;
  bool restarted_ = false, lostItsLog_ = false, restored_ = false, trialStart_ = false;
};

// Turns an error from creating a plugin instance into ConfigError if its status is Invalid, and otherwise
// rethrows it. An instance reads its options only while it is created, so Invalid means that the
// configuration is wrong. Call it only inside the handler that has caught `error`.
[[noreturn]] void refuseOptions(const std::string& section, const std::string& origin,
                                const PluginError& error);

}  // namespace clusterkit
