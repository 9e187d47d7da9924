// The composition root: everything that one running node consists of, put together in the order in which it
// is used. The daemon's main and the library's Node are thin around it.
#pragma once

#include <atomic>
#include <condition_variable>
#include <deque>
#include <functional>
#include <future>
#include <memory>
#include <mutex>
#include <string>
#include <thread>

#include "api/admin/reload_handler.hpp"
#include "api/admin/sinks_handler.hpp"
#include "api/api.hpp"
#include "api/data/services_handler.hpp"
#include "base/node_failure.hpp"
#include "cluster/codec/event_lines.hpp"
#include "cluster/replication/coordinator.hpp"
#include "clusterkit/hooks.hpp"
#include "controller/announcer.hpp"
#include "controller/leader_duties.hpp"
#include "controller/leader_gate.hpp"
#include "datadir/identity.hpp"
#include "dns/server.hpp"
#include "events/event_journal.hpp"
#include "events/letter_files.hpp"
#include "host/loader/plugin_library.hpp"
#include "host/ports/plugin_stack.hpp"
#include "http/server/http_server.hpp"
#include "join/joiner.hpp"
#include "join/membership_check.hpp"
#include "join/peer_auth_filter.hpp"
#include "join/peer_client.hpp"
#include "join/peer_scanner.hpp"
#include "join/refused_nodes.hpp"
#include "node/access_memory.hpp"
#include "node/consul_port.hpp"
#include "node/departure.hpp"
#include "node/membership_log.hpp"
#include "node/node_api.hpp"
#include "node/reload/reload.hpp"
#include "node/reload/sink_control.hpp"
#include "node/reload/sink_reload.hpp"
#include "node/settings_check.hpp"
#include "runtime/metrics_registry.hpp"
#include "runtime/thread_loop.hpp"
#include "runtime/workers.hpp"
#include "services/agent/service_agent.hpp"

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
  ConfigurationSource source = {};  // empty: it is in no file
};

class RunningNode {
 public:
  // Something that the node cannot go on after; on the node loop, at most once, after start().
  using Ended = std::function<void(int exitCode, const std::string& reason)>;

  // Creates the plugin instances; nothing runs yet. Throws ConfigError for what they find wrong with their
  // options, else PluginError. `log` outlives it.
  RunningNode(Settings settings, ChosenPlugins plugins, Log& log, Ended ended, NodeExtras extras = {});
  ~RunningNode();
  RunningNode(const RunningNode&) = delete;
  RunningNode& operator=(const RunningNode&) = delete;

  void addDataHook(DataHook hook) { extras_.dataHooks.push_back(std::move(hook)); }  // before start()
  // Returns when the HTTP API answers. A node that has to join does so in the background. Throws NodeFailure.
  void start();
  // Instead of start(): as far into one as nobody else notices, which is the store, the identity, and the transport and
  // the consensus for a moment. Throws what start() would.
  void rehearse();
  // Hands leadership over, answers what waits, stops the plugins in reverse order, ends the threads: within 5
  // s.
  void stop();
  // Takes the configuration as it is now, and tells the log. `done` runs on the loop, also when it was refused. [any]
  void reload(std::function<void()> done);

  EventLoop& loop() { return loop_; }
  Log& log() { return log_; }
  Coordinator& coordinator() { return coordinator_; }
  NodeApi& api() { return *api_; }
  EventJournal& journal() { return *journal_; }
  const http::HttpStats& httpStats() const { return server_->stats(); }
  const std::string& httpAddress() const { return httpAddress_; }
  // From now on this one is told on the loop, too, first of the present state. [any]
  void addObserver(std::shared_ptr<ClusterObserver> observer);

 private:
  PluginStack makeStack();
  [[noreturn]] static void refuseOptions(const std::string& section, const std::string& origin,
                                         const PluginError& error);
  void openStore();
  void storeOpened(const StoreImage& image);
  void identityLoaded(const StoreImage& image, std::optional<Identity> found);
  void startTransport();
  void rehearseConsensus();
  void makeSinks();
  std::unique_ptr<SinkPort> makeSink(const SinkSettings& sink, const ChosenPlugin& plugin);
  EventJournal::NewSink placed(const SinkSettings& sink, std::unique_ptr<SinkPort> port);
  EventJournal::NewSink probedSink(const SinkSettings& sink, const ChosenPlugin& plugin);
  void sinkTaken(ChosenSink sink);
  void listLocalSinks();
  Reload::Prepared prepareReload();
  void takeReload(Reload::Prepared& prepared, http::Callback<http::ReloadView> done);
  void exchangeSinks(Reload::Prepared& prepared, http::Callback<http::ReloadView> done);
  void takeSettings(Reload::Prepared& prepared);
  void takeSecrets();
  void assemble();
  void startSinks();
  bool refusesToFound();
  void enterCluster();
  void foundCluster();
  void joinCluster();
  void joined(ClusterId cluster, std::vector<Peer> members);
  void startConsensus(BootKind kind);
  void lookOut();
  void standAside(const std::string& original);
  void leaveBehind(ClusterId by);  // found out while it runs
  void standBehind();              // and from then on
  void save(std::function<void()> then);
  void fail(int exitCode, const std::string& reason);
  void announceStart(const char* manner);
  NodeSpec describeNode(const Settings& settings) const;
  Exposure exposure() const;
  std::string joinQuestion() const;
  std::vector<std::string> seeds() const;
  std::vector<std::string> otherSeeds() const;
  std::vector<std::string> allowedHosts() const;
  Asker asker() const;
  ClusterFacts describeCluster();
  void stopOnLoop(std::promise<void>& stopped);
  void handOver(std::promise<void>& stopped);
  void stopSinks(std::promise<void>& stopped);
  void stopStack(std::promise<void>& stopped);

  Settings settings_;
  ChosenPlugins plugins_;
  Log& log_;
  Ended ended_;
  MetricsRegistry metrics_;
  PeerClient questions_;
  RefusedNodes refusedNodes_;
  http::PeerAuthFilter memberGate_;
  ThreadLoop loop_;
  ThreadWorkers workers_;
  const ck_config storeConfig_, transportConfig_, consensusConfig_;
  Coordinator coordinator_;
  PluginStack stack_;
  EventLines eventLines_;
  LetterFiles deadLetters_;
  NodeExtras extras_;                                 // the hooks until startSinks()
  std::vector<std::unique_ptr<SinkPort>> sinkPorts_;  // until startSinks()
  const MonotonicTime createdAt_;

  Identity identity_;
  std::uint64_t previousBoot_ = 0;  // of the data folder
  bool restarted_ = false;
  bool rehearses_ = false;
  bool lostItsLog_ = false;  // and knows its cluster all the same
  TransportAddress transport_;
  NodeSpec self_;
  std::unique_ptr<LeaderDuties> duties_;
  std::unique_ptr<LeaderGate> gate_;
  std::unique_ptr<NodeApi> api_;
  std::unique_ptr<EventJournal> journal_;
  ReloadTurns reloadTurns_;
  std::unique_ptr<SinkReload> sinkReload_;
  std::unique_ptr<Reload> reload_;
  std::unique_ptr<JournalControl> journalControl_;
  std::unique_ptr<Announcer> announcer_;
  std::unique_ptr<SettingsCheck> settingsCheck_;
  std::unique_ptr<AccessMemory> accessMemory_;
  std::unique_ptr<MembershipLog> membershipLog_;
  std::unique_ptr<ServiceAgent> services_;
  std::unique_ptr<Joiner> joiner_;
  std::unique_ptr<Departure> departure_;
  std::unique_ptr<MembershipCheck> membershipCheck_;
  std::unique_ptr<PeerScanner> lookout_;
  std::vector<std::shared_ptr<ClusterObserver>> guests_;  // observers of the embedding program
  std::shared_ptr<http::AccessControl> access_;
  std::deque<http::Api> apis_;  // one for each thread of the server
  std::unique_ptr<http::SinksHandler> sinksHandler_;
  std::unique_ptr<http::ReloadHandler> reloadHandler_;
  std::unique_ptr<http::ServicesHandler> servicesHandler_;
  std::shared_ptr<tls::ServerContext> tls_;  // of the server when it starts; null: without TLS
  std::unique_ptr<http::HttpServer> server_;
  std::unique_ptr<ConsulPort> consul_;  // null: it is off
  std::unique_ptr<dns::Server> dns_;    // likewise
  std::string httpAddress_;

  std::thread thread_;
  std::promise<void> started_;
  bool startAnswered_ = false;
  bool failed_ = false;
  std::atomic<bool> stopped_{false};  // set by the stopping thread, read on the loop
  std::mutex stopMutex_;
  std::condition_variable stopChanged_;
  bool stopEnded_ = false;  // guarded by stopMutex_: who else stops waits for this
  Lifetime lifetime_;
};

}  // namespace clusterkit
