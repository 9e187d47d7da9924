// The three plugins of a node, and who the node is: opens the store, reads the identity, starts the transport. [loop]
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "config/chosen_plugins.hpp"
#include "datadir/identity.hpp"
#include "host/ports/plugin_stack.hpp"
#include "node/folder_keeper.hpp"
#include "node/node_base.hpp"

namespace clusterkit {

class Startup {
 public:
  // Creates the plugin instances; nothing runs yet. Throws ConfigError for what they find wrong with their options, else
  // PluginError. All outlive it. [ctl]
  Startup(NodeBase& base, const Settings& settings, const ChosenPlugins& plugins);

  // These call `then` unless the node has failed.
  void open(std::function<void()> then);  // store, identity, transport
  void save(std::function<void()> then);  // the identity
  // After open(), instead of entering the cluster: starts the consensus for a moment that nobody else notices.
  void rehearse();
  // False: the node has failed.
  bool startConsensus(BootKind kind, ClusterId cluster);

  FolderKeeper& folder() { return folder_; }
  PluginStack& stack() { return stack_; }
  // After open():
  Identity& identity() { return identity_; }
  const TransportAddress& transport() const { return transport_; }
  Peer self() const { return {identity_.member, transport_.endpoint, transport_.publicKey}; }
  std::uint64_t previousBoot() const { return previousBoot_; }  // of the data folder
  bool restarted() const { return restarted_; }
  bool lostItsLog() const { return lostItsLog_; }  // and has been a member all the same

 private:
  PluginStack makeStack(const ChosenPlugins& plugins);
  void storeOpened(const StoreImage& image);
  void loadRestoreMark(std::optional<Identity> found);
  void identityLoaded(std::optional<Identity> found);
  bool refusesStore(const std::optional<Identity>& found);
  bool refusesToFound();
  void pluginFailed(const std::string& reason, PluginExit exit);
  void blameStore(const std::string& fault);
  void startTransport();

  NodeBase& base_;
  const Settings& settings_;
  const ck_config storeConfig_, transportConfig_, consensusConfig_;
  FolderKeeper folder_;
  PluginStack stack_;
  StoreImage image_;
  std::function<void()> opened_;
  Identity identity_;
  TransportAddress transport_;
  std::uint64_t previousBoot_ = 0;
  bool restarted_ = false, lostItsLog_ = false, restored_ = false, trialStart_ = false;
};

// An instance reads its options while it is created, not later. What it says of them is about the configuration: then this
// throws ConfigError, else `error` again. Called while `error` is handled.
[[noreturn]] void refuseOptions(const std::string& section, const std::string& origin,
                                const PluginError& error);

}  // namespace clusterkit
