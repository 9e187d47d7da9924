// The configuration of a running node, taken anew: everything is read, checked and made on a worker before anything is
// touched, and what is found wrong changes nothing. The log tells what was taken. [loop] unless tagged.
#pragma once

#include <functional>
#include <memory>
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

class Reload final : public facade::ReloadApi {
 public:
  // Checked and made, and not in use yet.
  struct Prepared {
    facade::ReloadView view;
    Settings wanted;                           // all that the configuration says
    Settings settings;                         // what the node has after it
    std::vector<ChosenPlugin> plugins;         // of its sinks
    std::vector<EventJournal::NewSink> sinks;  // those that are new or changed
    std::string by;                            // who asked for it
    std::shared_ptr<tls::ServerContext> tls;   // null: without TLS
    Task process;                              // takes what the process around the node has of it
  };
  struct Steps {
    std::function<Prepared()> prepare;  // on a worker's thread; throws what says why not
    // Takes all of it or nothing, and answers on the loop. Prepared outlives the answer.
    std::function<void(Prepared&, facade::Callback<facade::ReloadView>)> take;
  };

  // All outlive this object, and what `steps.prepare` uses outlives the workers' work. No steps: the configuration is in
  // no file.
  Reload(EventLoop& loop, Workers& workers, Log& log, ReloadTurns& turns, Steps steps);

  // [any] Requests that come while one waits for its turn are answered with it.
  void reload(std::string by, facade::Callback<facade::ReloadView> done) override;

 private:
  using Fresh = facade::Answer<std::shared_ptr<Prepared>>;

  void begin();
  void take(Fresh fresh);
  void dispose(std::shared_ptr<Prepared> rest);
  void end(const facade::Answer<facade::ReloadView>& answer);
  void report(const facade::ReloadView& view);
  std::string askedBy() const;

  EventLoop& loop_;
  Workers& workers_;
  Log& log_;
  ReloadTurns& turns_;
  const Steps steps_;
  std::vector<facade::Callback<facade::ReloadView>> waiting_;  // for the next one
  std::vector<facade::Callback<facade::ReloadView>> asked_;    // for the one under way
  std::vector<std::string> waitingBy_, askedBy_;               // the names of those who have one
  Lifetime lifetime_;
};

}  // namespace clusterkit
