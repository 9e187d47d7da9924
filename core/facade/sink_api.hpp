// The interface through which front ends inspect and control the hook sinks of a node.
#pragma once

#include <optional>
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
  // This many dead letters are on the node's disk. It is unset until the node has counted them.
  std::optional<std::uint64_t> storedLetters = {};
  bool retrying = false;  // It runs, and repeats a delivery that has failed.
  bool failing = false;   // It has recent dead letters, or has given up its latest event.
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

// LetterRange selects dead letters of a sink across the cluster.
struct LetterRange {
  std::string sink;
  std::string node = {};  // If it is empty, all nodes are asked.
  EventSeq from = {};     // Letters about earlier events are left out. A damaged letter counts as event 0.
};

// LetterHolder is a node that has the sink, or may have it.
struct LetterHolder {
  std::string node;
  std::uint64_t total = 0, overwritten = 0;
  std::string silence = {};  // If it is not empty, it says why the node's letters are unknown.
};

struct MergedLetters {
  struct Letter {
    EventSeq seq;
    std::string node;
    std::string json;  // It is a JSON object with at least one field.
  };
  std::vector<Letter> letters;  // They are ordered by event, and then by node.
  std::vector<LetterHolder> holders;
  EventSeq next;  // The next page begins here. It is 0 on the last page.
  bool leaderScope = false;
};

struct ResendRequest {
  LetterRange range;
  bool single = false;  // Only the event `range.from` is sent.
  bool force = false;   // The letters of a leader's sink are sent although a node is silent.
  std::string by = {};
};

struct ResendReport {
  struct Stop {
    EventSeq seq;
    std::string node;
    Failure why;  // With FailureKind::Unknown, the event may have been delivered.
  };
  std::uint64_t sent = 0;
  EventSeq last;                      // This event was delivered last, or it is 0.
  EventSeq next;                      // Another request must continue here, unless it is 0.
  std::optional<Stop> failed;         // No later letter was sent.
  std::vector<LetterHolder> holders;  // Their totals are the letters that are left.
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
  // Lists the letters of up to `limit` events, the oldest first. Fails with NotFound if the node is unknown
  // or no node has the sink, and with Unavailable if no node that may have it responds.
  virtual void listMergedLetters(LetterRange range, std::uint64_t limit, Callback<MergedLetters> done) = 0;
  // Sends letters in that order for a short time, each through the sink of the node that stores it. Fails as
  // listMergedLetters() does, and with Refused if a silent node may have older letters of a leader's sink.
  virtual void resendLetters(ResendRequest request, Callback<ResendReport> done) = 0;
  // Lists the sinks whose events the node keeps although their sections are gone.
  virtual void listMissingSinks(Callback<std::vector<MissingSink>> done) = 0;
  // Deletes the backlog of such a sink. Fails with NotFound for any other name.
  virtual void retireSink(std::string name, std::string by, Callback<RetiredSink> done) = 0;
};

}  // namespace clusterkit::facade
