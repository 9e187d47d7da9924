// What front ends ask about the hook sinks of a node.
#pragma once

#include <string>
#include <variant>
#include <vector>

#include "facade/answer.hpp"

namespace clusterkit::facade {

struct SinkView {
  std::string name, plugin;
  std::string scope;  // "every", "leader"
  std::string
      state;  // "running", "paused", "stuck", "standby", "starting", "restarting", "failed", "stopped"
  EventSeq delivered;  // every event up to here is done with
  EventSeq newest;     // the last event there is
  std::uint64_t underWay = 0, attempts = 0;
  std::uint64_t deliveredTotal = 0, retriesTotal = 0, deadLettersTotal = 0;
  std::string lastError;
  std::string version = {}, file = {};  // of the plugin
  EventSeq crashedAt = {};              // the event at which it has crashed the node twice; 0: none
  bool isolated = false;                // it has a process of its own, and the rest is about that
  std::uint64_t pid = 0, restartsTotal = 0;
  std::string lastExit = {};
};

struct PauseSink {};
struct ResumeSink {};
struct ReplaySink {
  EventSeq after;
};
struct ReloadSink {};  // anew from the configuration as it is now
struct SkipEvent {};   // the one at which the sink has crashed the node
struct SendLetter {    // one dead letter, once; the sink keeps its place
  EventSeq seq;
};
using SinkControl = std::variant<PauseSink, ResumeSink, ReplaySink, ReloadSink, SkipEvent, SendLetter>;

struct DeadLetterPage {
  std::uint64_t total = 0;
  std::vector<std::string> letters;  // JSON objects, the newest first
};

// What the handler needs of the node. Called on the threads of the HTTP server,
// answers on any thread, exactly once.
class SinkApi {
 public:
  virtual ~SinkApi() = default;
  virtual void listSinks(Callback<std::vector<SinkView>> done) = 0;
  // In force when it answers. NotFound for an unknown name, Refused for a sink that cannot do it now, Invalid
  // for a configuration that is wrong, Unsupported for a node without a configuration to read again.
  // `by`: who asks (Call::by).
  virtual void controlSink(std::string name, SinkControl control, std::string by,
                           Callback<SinkView> done) = 0;
  // Up to `limit` letters behind the newest `offset`. NotFound for an unknown name.
  virtual void listDeadLetters(std::string name, std::uint64_t offset, std::uint64_t limit,
                               Callback<DeadLetterPage> done) = 0;
};

}  // namespace clusterkit::facade
