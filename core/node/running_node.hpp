// The composition root: everything that one running node consists of, put together in the order in which it
// is used. The daemon's main and the library's Node are thin around it.
#pragma once

#include <condition_variable>
#include <functional>
#include <future>
#include <memory>
#include <mutex>
#include <string>
#include <thread>

#include "base/node_failure.hpp"
#include "clusterkit/hooks.hpp"
#include "host/loader/plugin_library.hpp"
#include "join/peer_access.hpp"
#include "node/address_watch.hpp"
#include "node/cluster_entry.hpp"
#include "node/departure.hpp"
#include "node/frontends/frontends.hpp"
#include "node/local_member.hpp"
#include "node/programs.hpp"
#include "node/sinks.hpp"

namespace clusterkit {

// A configuration that can be read again while the node runs. Called on a worker's thread, one call at a time; throw
// ConfigError or PluginRefused for what is wrong.
struct ConfigurationSource {
  std::function<Configuration()> read;
  SinkSource readSink;
  // What the process around the node has of the settings, such as its log: checks it, and returns what takes it. [loop]
  std::function<Task(const Settings&)> prepareProcess;
};

// What an embedding program, or the daemon, adds to the configuration.
struct NodeExtras {
  Hooks hooks = {};
  std::vector<DataHook> dataHooks = {};
  std::string shardedService = {};  // The embedding program has callbacks, and reports under this name.
  ConfigurationSource source = {};  // empty: it is in no file
  std::function<std::uint64_t()> droppedLogLines = [] { return std::uint64_t{0}; };  // [any]
};

class RunningNode {
 public:
  using Ended = NodeBase::Ended;

  // Creates the plugin instances; nothing runs yet. Throws ConfigError for what they find wrong with their
  // options, else PluginError. `log` outlives it.
  RunningNode(Settings settings, ChosenPlugins plugins, Log& log, Ended ended, NodeExtras extras = {});
  ~RunningNode();
  RunningNode(const RunningNode&) = delete;
  RunningNode& operator=(const RunningNode&) = delete;

  void addDataHook(DataHook hook) { extras_.dataHooks.push_back(std::move(hook)); }       // before start()
  void setShardedService(std::string name) { extras_.shardedService = std::move(name); }  // before start()
  void awaitHooks(const void* node) { sinks_.awaitHooks(node); }                          // after stop()
  // Returns when the HTTP API answers. A node that has to join does so in the background. Throws NodeFailure.
  void start();
  // Instead of start(): as far into one as nobody else notices, which is the store, the identity, and the transport and
  // the consensus for a moment. Throws what start() would.
  void rehearse();
  // After rehearse(): the folder has been a member and has lost its log, so a start joins by the seeds.
  bool joinsAgain() { return startup_.lostItsLog() && !startup_.identity().supersededBy; }
  // Hands leadership over, answers what waits, stops the plugins in reverse order, ends the threads: within 5
  // s.
  void stop();
  // Takes the configuration as it is now, and tells the log. `done` runs on the loop, also when it was refused. [any]
  void reload(facade::Callback<facade::ReloadView> done) { reload_->reload({}, std::move(done)); }

  // Returns true while the leader is about to give votes or missing replicas to nodes that have joined. Until
  // then, the cluster may not survive the stop of one node. [any]
  bool isAbsorbingJoins() const;
  // [any] See CopyAgent::mayCallbacksServe(). The node must have started.
  bool mayCallbacksServe() const { return copyAgent_->mayCallbacksServe(); }

  EventLoop& loop() { return base_.loop; }
  Log& log() { return base_.log; }
  Coordinator& coordinator() { return base_.coordinator; }
  // After start():
  const facade::Cluster& cluster() const { return member_->cluster(); }
  facade::ProgramApi& programs() { return *programs_; }
  const http::HttpStats& httpStats() const { return frontends_.httpStats(); }
  // From now on this one is told on the loop, too, first of the present state. [any]
  void addObserver(std::shared_ptr<ClusterObserver> observer);

 private:
  void open(std::function<void()> then);
  void assemble();
  void assembleHooks();
  std::string embeddedHook() const;
  void announceStart(const char* manner);
  void announceWhenReady(Duration pause);
  Reload::Prepared prepareReload();
  void takeReload(Reload::Prepared& prepared, facade::Callback<facade::ReloadView> done);
  void takeSettings(Reload::Prepared& prepared, facade::Callback<facade::ReloadView> done);
  void stopAfterJoins(MonotonicTime deadline, std::promise<void>& stopped);
  void stopOnLoop(std::promise<void>& stopped);
  void handOver(std::promise<void>& stopped);
  void stopSinks(std::promise<void>& stopped);
  void stopStack(std::promise<void>& stopped);

  Settings settings_;
  ChosenPlugins plugins_;
  NodeExtras extras_;  // the hooks until the sinks start
  PeerAccess peers_;   // tasks that are left in the loop refer to it
  NodeBase base_;
  Startup startup_;
  ReloadTurns reloadTurns_;
  Sinks sinks_;
  const MonotonicTime createdAt_;
  bool announced_ = false;
  // Made on the loop, once the node knows who it is:
  std::unique_ptr<LocalMember> member_;
  std::unique_ptr<AddressWatch> addressWatch_;
  std::unique_ptr<CopyAgent> copyAgent_;
  std::unique_ptr<Programs> programs_;
  std::unique_ptr<Reload> reload_;
  std::unique_ptr<ClusterEntry> entry_;
  std::unique_ptr<Departure> departure_;
  std::vector<std::shared_ptr<ClusterObserver>> guests_;  // observers of the embedding program
  Frontends frontends_;

  std::thread thread_;
  std::mutex stopMutex_;
  std::condition_variable stopChanged_;
  bool stopEnded_ = false;  // guarded by stopMutex_: who else stops waits for this
  Lifetime lifetime_;
};

}  // namespace clusterkit
