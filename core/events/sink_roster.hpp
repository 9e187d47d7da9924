// Compares a node's sinks with those that it had before, so that a change of the configuration loses no event
// unnoticed.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/lifetime.hpp"
#include "cluster/replication/coordinator.hpp"
#include "events/missing_sinks.hpp"
#include "host/ports/store_port.hpp"

namespace clusterkit {

// SinkRoster remembers the node's sinks across restarts, and passes those whose sections are gone to
// MissingSinks. It logs `sink_events_abandoned` for a sink that has got scope = leader if another node has
// begun beyond its cursor. Use it on the node loop. The references must outlive it, and it must live while
// the coordinator publishes states. Failures of the store are logged.
class SinkRoster final : public ClusterObserver {
 public:
  struct Parts {
    EventLoop& loop;
    StorePort& store;
    Coordinator& coordinator;
    Log& log;
    NodeRun self;
    BacklogSource backlogs;
    std::function<void()>
        onChange;  // It is called when the configured or the missing sinks may have changed.
  };

  // Compares `sinks` with those of the last run. Without a stored roster, no sink is missing: kLocalSinks is
  // no substitute, because it may name sinks that are long gone. No function of `parts` is called from here.
  SinkRoster(Parts parts, std::vector<SinkRules> sinks);

  // Takes the names of the backlogs on disk. One that no roster lists, as after a recovery, belongs to a
  // missing sink whose filter is unknown.
  void addBacklogs(std::vector<std::string> names);
  // Takes a sink that a reload has just started.
  void add(const SinkRules& sink);
  // Takes a sink that a reload has stopped for good. `done` gets the number of events that wait for it at
  // most, or nothing if the node keeps none for it.
  void remove(const SinkRules& sink, std::function<void(std::optional<std::uint64_t>)> done);
  // Takes the sinks that the node has after a reload.
  void update(std::vector<SinkRules> sinks);
  // Deletes the backlog of a missing sink. `done` is called when the node's store has forgotten the sink. It
  // gets NotFound if the sink is not missing.
  void retire(const std::string& sink, const std::string& by, CallHandler done);
  const MissingSinks& missing() const { return missing_; }

  void onState(const ClusterState& state, Events events) override;
  void onRole(Role, Term, MemberId) override {}
  void onMembers(std::span<const Member>, LogIndex) override {}

 private:
  void loaded(std::string roster);
  void readLocalCursor(const std::string& sink, std::function<void(std::optional<SinkCursor>)> use);
  bool isConfigured(const std::string& sink) const;
  void keep(RosterEntry entry, std::function<void()> done);
  void keepUnlistedBacklogs();
  void welcomeBack(const SinkRules& sink);
  void awaitLeader(SinkRules former);
  bool hasStarted() const;
  void compare();
  bool leaderHasTakenOver(const std::string& sink);
  void reportSkipped(const SinkRules& sink, EventSeq upTo);
  void store(CallHandler done = {});

  const Parts parts_;
  std::vector<SinkRules> sinks_;
  MissingSinks missing_;
  std::vector<std::string> backlogsOnDisk_;  // These wait for the stored roster.
  std::string stored_;
  std::optional<std::vector<SinkRules>> former_;  // These sinks of the last run have yet to be compared.
  bool compared_ = false;
  std::map<std::string, EventSeq> leaderStarts_;  // This has the first replicated cursors seen in this run.
  // These are the cursors at the node's start, of the sinks that have got scope = leader.
  std::map<std::string, std::optional<SinkCursor>> localAtStart_, sharedAtStart_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
