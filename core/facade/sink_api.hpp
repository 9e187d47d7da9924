// The interface through which front ends inspect and control the hook sinks of a node.
#pragma once

#include <string>
#include <variant>
#include <vector>

#include "base/hook_reports.hpp"
#include "base/missing_sink.hpp"
#include "facade/answer.hpp"

namespace clusterkit::facade {

// SinkView is a copy of one sink's status.
struct SinkView {
  std::string name, plugin;
  std::string scope;  // The scope is "every" or "leader".
  // The state is "running", "paused", "stuck", "standby", "starting", "restarting", "failed" or "stopped".
  std::string state;
  EventSeq delivered;  // The sink has finished with every event up to this one.
  EventSeq newest;     // This is the last event that exists.
  std::uint64_t underWay = 0, attempts = 0;
  std::uint64_t deliveredTotal = 0, retriesTotal = 0, deadLettersTotal = 0;
  std::string lastError;
  std::string version = {}, file = {};  // Both describe the plugin.
  // `crashedAt` is the event at which the sink has crashed the node twice, or 0 if there is none.
  EventSeq crashedAt = {};
  // `isolated` is true if the sink runs in its own process. The next three fields describe that process.
  bool isolated = false;
  std::uint64_t pid = 0, restartsTotal = 0;
  std::string lastExit = {};
  // Both counts return to 0 after ten minutes without an increase.
  std::uint64_t recentRestarts = 0, recentDeadLetters = 0;
  bool copies = false;  // It has the copy hook. `delivered` and `newest` then count calls.
  std::uint64_t gapsTotal = 0, recentGaps = 0, recentGapEvents = 0, backlogBytes = 0;
  std::string backlogError = {};  // It says why the backlog has dropped events recently, or cannot be saved.
  bool cannotStart = false;       // The plugin has failed to start, and is being retried.
  std::uint64_t kept = 0;         // The drop hook is not called for this many released partitions.
  FailedPartitions failed = {};   // Only the hooks of an embedding program have any.
  std::string retriedType =
      {};                  // This is the type of the event whose attempts are counted, if one has failed.
  bool movesData = false;  // It is a data hook, for which moves wait.
};

struct PauseSink {};
struct ResumeSink {};
// ReplaySink delivers the events after `after` again.
struct ReplaySink {
  EventSeq after;
};
// ReloadSink creates the sink again from the current configuration.
struct ReloadSink {};
// SkipEvent skips the event that is being retried, or at which the sink has crashed the node.
struct SkipEvent {};
// SendLetter delivers one dead letter once. The sink's cursor does not move.
struct SendLetter {
  EventSeq seq;
};
using SinkControl = std::variant<PauseSink, ResumeSink, ReplaySink, ReloadSink, SkipEvent, SendLetter>;

struct DeadLetterPage {
  std::uint64_t total = 0;
  std::vector<std::string> letters;  // Each is a JSON object. The newest comes first.
  std::uint64_t overwritten = 0;     // The size limit has removed this many since the node started.
};

struct RetiredSink {
  std::uint64_t events = 0;  // At most this many events were waiting for it.
};

// SinkApi is called on the threads of the HTTP server. It calls each callback exactly once, on any thread.
class SinkApi {
 public:
  virtual ~SinkApi() = default;
  virtual void listSinks(Callback<std::vector<SinkView>> done) = 0;
  // Applies `control` to a sink, and calls `done` once it has taken effect. `by` names the requester
  // (Call::by). Fails with NotFound for an unknown name, Refused if the sink cannot do this now, Invalid if
  // the configuration is wrong, and Unsupported if the node has no configuration to read again.
  virtual void controlSink(std::string name, SinkControl control, std::string by,
                           Callback<SinkView> done) = 0;
  // Lists up to `limit` dead letters, after skipping the newest `offset`. Fails with NotFound for an unknown
  // name.
  virtual void listDeadLetters(std::string name, std::uint64_t offset, std::uint64_t limit,
                               Callback<DeadLetterPage> done) = 0;
  // Lists the sinks whose events the node keeps although their sections are gone.
  virtual void listMissingSinks(Callback<std::vector<MissingSink>> done) = 0;
  // Deletes the backlog of such a sink. Fails with NotFound for any other name.
  virtual void retireSink(std::string name, std::string by, Callback<RetiredSink> done) = 0;
};

}  // namespace clusterkit::facade
