// Connects the ProgramTable to the HTTP API, the probes, the CopyAgent and the node's store.
#pragma once

#include <string>
#include <vector>

#include "base/lifetime.hpp"
#include "cluster/replication/lease_clock.hpp"
#include "events/programs/program_table.hpp"
#include "facade/program_api.hpp"
#include "host/ports/store_port.hpp"
#include "moves/copy_agent.hpp"
#include "node/node_base.hpp"

namespace clusterkit {

// This value of the node's store has one line with the name of each program to await after a start.
inline constexpr const char* kProgramListName = "core.programs";

// Use Programs on the node loop, except for the functions of ProgramApi. The arguments must outlive it. A
// failure of the store is logged, and only keeps the node from awaiting programs after its next start.
class Programs final : public facade::ProgramApi {
 public:
  Programs(NodeBase& base, StorePort& store, CopyAgent& agent, const LeaseClock& lease)
      : base_(base), store_(store), agent_(agent), lease_(lease) {}

  // Begins to await the programs of the node's last run, and then calls `done`. Serve no request before that.
  void load(Task done);
  // Returns what the leader must know of the programs.
  std::vector<SinkProgress> progress();
  std::vector<HookRun> hookRuns();

  void reportProgram(ProgramReport report, facade::Callback<ProgramGrant> done) override;
  void endProgram(std::string name, std::string run, facade::Callback<bool> done) override;
  void listPrograms(facade::Callback<std::vector<ProgramStatus>> done) override;

 private:
  ProgramGrant take(const ProgramReport& report);
  MonotonicTime expire();
  void save();

  NodeBase& base_;
  StorePort& store_;
  CopyAgent& agent_;
  const LeaseClock& lease_;
  ProgramTable table_;
  MonotonicTime expiredAt_{};
  std::vector<std::string> saved_;
  MonotonicTime saveAt_{};
  Lifetime lifetime_;
};

}  // namespace clusterkit
