// A hook sink made anew from the configuration as it is now, while the node runs. The file is read and
// checked, the new instance created and probed, all on a worker and before the old one is touched: what these
// find wrong changes nothing. [loop]
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "base/lifetime.hpp"
#include "config/chosen_plugins.hpp"
#include "events/event_journal.hpp"
#include "node/reload/reload_turns.hpp"
#include "runtime/event_loop.hpp"

namespace clusterkit {

// Reads the configuration again, for the sink of this name. Called on a worker's thread by whoever has the turn.
// Throws ConfigError or PluginRefused.
using SinkSource = std::function<ChosenSink(const std::string& name)>;

// For what is under way in a sink that is replaced; a script is asked by SIGTERM, then killed.
inline constexpr Duration kTimeToEndSink = std::chrono::seconds(2);

class SinkReload {
 public:
  // Creates and probes the instance. On a worker's thread. Throws PluginError.
  using Make = std::function<EventJournal::NewSink(const SinkSettings&, const ChosenPlugin&)>;
  // The new one is in place.
  using Taken = std::function<void(ChosenSink)>;

  // `source` is empty when the node's configuration is in no file. The rest outlives this object, and what
  // the first two functions use outlives the workers' work.
  SinkReload(EventLoop& loop, Workers& workers, EventJournal& journal, ReloadTurns& turns, SinkSource source,
             Make make, Taken taken);

  // Answers once the new sink is in place. Invalid: the configuration is wrong. Unsupported: there is none.
  // Unavailable: the workers have too much to do. Further as EventJournal::replace().
  void reload(std::string name, std::string by, HookSink::Answered answered);

 private:
  struct Made {
    ChosenSink chosen;
    EventJournal::NewSink sink;
  };
  using Fresh = Result<std::shared_ptr<Made>>;
  struct Recipe {
    SinkSource source;
    Make make;
    Fresh follow(const std::string& name) const;
  };
  void begin(std::string name, std::string by, HookSink::Answered answered);
  void install(const Fresh& fresh, std::string by, HookSink::Answered answered);

  EventLoop& loop_;
  Workers& workers_;
  EventJournal& journal_;
  ReloadTurns& turns_;
  const std::shared_ptr<const Recipe> recipe_;  // a worker may be at it when this object ends
  const Taken taken_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
