// Reports the waiting events that a change of the configuration leaves undelivered.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/lifetime.hpp"
#include "cluster/replication/coordinator.hpp"
#include "events/sink_rules.hpp"
#include "host/ports/store_port.hpp"

namespace clusterkit {

// This value of the node's store has one line per sink: its name, its scope, and the types that it takes.
// A sink that has got scope = leader keeps its former line until a leader has taken it over.
inline constexpr const char* kSinkRosterName = "core.sink-roster";

// Returns true if `roster`, which is that value, has this sink with this scope.
bool rosterLists(const std::string& roster, const std::string& sink, SinkScope scope);

// SinkRoster remembers the node's sinks across restarts. It logs `sink_events_abandoned` for a sink that is
// gone, and for one that has got scope = leader if another node has begun beyond its cursor. Use it on the
// node loop. The references must outlive it, and it must live while the coordinator publishes states.
// Failures of the store are logged.
class SinkRoster final : public ClusterObserver {
 public:
  // Compares `sinks` with those of the last run, once the node has applied its own start. Without a stored
  // roster it reports nothing: kLocalSinks is no substitute, because it may name sinks that are long gone.
  SinkRoster(StorePort& store, Coordinator& coordinator, Log& log, NodeRun self,
             std::vector<SinkRules> sinks);

  // Takes the sinks that the node has after a reload.
  void update(std::vector<SinkRules> sinks);
  // Reports a sink that has stopped for good. `done` gets the number of events that it leaves at most.
  void reportRemoved(const SinkRules& sink, const std::function<void(std::uint64_t)>& done);

  void onState(const ClusterState& state, Events events) override;
  void onRole(Role, Term, MemberId) override {}
  void onMembers(std::span<const Member>, LogIndex) override {}

 private:
  void read(std::string_view name, std::function<void(std::optional<std::string>)> use);
  void compare();
  bool leaderHasTakenOver(const std::string& sink);
  void store();
  void report(const SinkRules& sink, EventSeq upTo, const char* reason,
              const std::function<void(std::uint64_t)>& done);

  StorePort& store_;
  Coordinator& coordinator_;
  Log& log_;
  const NodeRun self_;
  std::vector<SinkRules> sinks_;
  std::string stored_;
  std::optional<std::vector<SinkRules>> former_;  // These sinks of the last run have yet to be compared.
  bool compared_ = false;
  std::map<std::string, EventSeq> leaderStarts_;  // This has the first replicated cursors seen in this run.
  // These are the cursors at the node's start, of the sinks that have got scope = leader.
  std::map<std::string, std::optional<SinkCursor>> localAtStart_, sharedAtStart_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
