// How a hook sink is doing, for people and programs.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/hook_reports.hpp"
#include "clusterkit/types.hpp"

namespace clusterkit {

struct SinkProcessStatus {
  std::uint64_t pid = 0;             // 0: none runs
  std::uint64_t restarts = 0;        // since the sink was made
  std::string lastEnd;               // why it has ended last; empty: it never has
  std::uint64_t recentRestarts = 0;  // see RecentFailures
};

struct SinkStatus {
  std::string name, plugin, scope;  // scope: "every", "leader"
  std::string version, file;        // of the plugin
  // "running", "paused", "stuck", "standby", "starting", "restarting", "failed", "stopped"
  std::string state;
  EventSeq delivered;          // every event up to here is done with
  EventSeq newest;             // the last event there is
  std::uint64_t underWay = 0;  // deliveries begun and not answered
  std::uint64_t attempts = 0;  // of the event that holds the others up; 0: none does
  std::uint64_t deliveredTotal = 0, retriesTotal = 0, deadLettersTotal = 0;  // since the sink was made
  std::string lastError;                     // empty: none since the last success
  EventSeq crashedAt;                        // the event at which it has crashed the node twice; 0: none
  std::optional<SinkProcessStatus> process;  // with isolation = process
  std::uint64_t recentDeadLetters = 0;
  bool copies = false;  // It has the copy hook. `delivered` and `newest` then count calls.
  std::uint64_t gapsTotal = 0, recentGaps = 0, recentGapEvents = 0;
  std::uint64_t backlogBytes = 0;
  std::string backlogError;  // see SinkBacklog::problem()
  bool cannotStart = false;
  std::uint64_t kept = 0;  // The drop hook is not called for this many released partitions.
  FailedPartitions failed;
  std::string retriedType;  // This is the type of the event whose attempts are counted, if one has failed.
  bool movesData = false;
  bool gaveUpLatest = false;  // It has given up an event, and has delivered none since.
};

}  // namespace clusterkit
