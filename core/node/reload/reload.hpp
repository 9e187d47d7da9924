// Reloads the configuration of a running node.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/lifetime.hpp"
#include "events/event_journal.hpp"
#include "facade/reload_api.hpp"
#include "node/reload/reload_turns.hpp"
#include "node/reload/settings_change.hpp"
#include "runtime/event_loop.hpp"
#include "runtime/log.hpp"
#include "tls/server_context.hpp"

namespace clusterkit {

// Reload runs a reload in two steps. A worker thread first reads and checks the configuration, and creates
// everything that it needs; an error there changes nothing. The node loop then applies the result, and logs
// what has changed. Use the object on the node loop, except for reload().
class Reload final : public facade::ReloadApi {
 public:
  struct ConsensusOptions {
    std::optional<CheckedOptions> options;  // They are absent if the plugin keeps those that it has.
    RecordedOptions record;
    std::vector<facade::ReloadView::Key> changed;
    std::string refusal;  // This says why the plugin's section is invalid, or is empty.
  };
  // Prepared is a configuration that has been checked and instantiated, but is not in use yet.
  struct Prepared {
    // The view lists the changed keys, and becomes the response.
    facade::ReloadView view;
    // These are the settings as the configuration has them.
    Settings wanted;
    // The node runs with these settings after the reload. Keys that need a restart keep their old values.
    Settings settings;
    // plugins[i] is the plugin of settings.sinks[i].
    std::vector<ChosenPlugin> plugins;
    // These are for the consensus plugin that the node was started with, and for the one that it replaces.
    ConsensusOptions consensus, formerConsensus;
    // These are the instances for new and changed sinks.
    std::vector<EventJournal::NewSink> sinks;
    // This names the clients that requested the reload, and may be empty.
    std::string by;
    // The context is null without TLS.
    std::shared_ptr<tls::ServerContext> tls;
    // This task applies the settings of the surrounding process, such as its log.
    Task process;
  };
  struct Steps {
    // Runs on a worker thread. Throws an exception whose message says why the configuration is refused.
    std::function<Prepared()> prepare;
    // Applies all of the Prepared or nothing, and calls the callback on the loop. The Prepared stays valid
    // until then.
    std::function<void(Prepared&, facade::Callback<facade::ReloadView>)> take;
  };

  // All references must outlive this object, and what `steps.prepare` uses must outlive the workers' tasks.
  // Empty steps mean that the configuration has no file; then every reload fails with Unsupported.
  Reload(EventLoop& loop, Workers& workers, Log& log, ReloadTurns& turns, Steps steps);

  // Requests a reload for the client named `by`, and calls `done` on the loop. Requests that arrive while a
  // reload waits for its turn share its result. It may be called on any thread.
  void reload(std::string by, facade::Callback<facade::ReloadView> done) override;

 private:
  using Fresh = facade::Answer<std::shared_ptr<Prepared>>;

  void begin();
  void take(Fresh fresh);
  void dispose(std::shared_ptr<Prepared> rest);
  void end(const facade::Answer<facade::ReloadView>& response);
  void report(const facade::ReloadView& view);
  std::string askedBy() const;

  EventLoop& loop_;
  Workers& workers_;
  Log& log_;
  ReloadTurns& turns_;
  const Steps steps_;
  // These requests wait for the next reload.
  std::vector<facade::Callback<facade::ReloadView>> waiting_;
  // These requests wait for the reload in progress.
  std::vector<facade::Callback<facade::ReloadView>> asked_;
  // These are the client names of the two lists. Requests without a name have no entry.
  std::vector<std::string> waitingBy_, askedBy_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
