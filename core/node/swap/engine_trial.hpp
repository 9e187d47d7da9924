// Tests the options of a consensus plugin that has no probe. README.md has the steps.
#pragma once

#include <cstdint>
#include <memory>
#include <stop_token>
#include <string>
#include <thread>

#include "base/call_outcome.hpp"
#include "config/chosen_plugins.hpp"
#include "host/ports/consensus_plugin.hpp"
#include "runtime/event_loop.hpp"

namespace clusterkit {

class PluginCatalog;
class PluginLibraries;
namespace isolation {
struct TrialResult;
struct Trial;
}  // namespace isolation

// Prepares the processes for trials of the consensus `plugin`, on the control thread. A missing program is
// reported by the first trial, because most plugins need none.
std::shared_ptr<const TrialProgram> findTrialProgram(const std::string& plugin, const PluginCatalog& catalog,
                                                     const PluginLibraries& libraries);

// EngineTrial starts instances of the plugin on a trial log, which holds no data of the cluster. Each runs in
// a child process, without the node's store and transport. Only one call may be under way at a time.
class EngineTrial {
 public:
  // `plugins` must have a trial program, and outlive the object. `cluster` is 0 if it is unknown, and so is
  // `maxMessage`, the size of the transport's largest message. With TrialKind::ReadOnly, probe() does no
  // more than inspect(), and its ticket is 0.
  EngineTrial(const ChosenPlugins& plugins, ClusterId cluster, std::uint64_t maxMessage, TrialKind kind);

  // Checks that the plugin starts and reaches its engine, and that no other log is there. It writes nothing,
  // and blocks for up to 25 s.
  CallOutcome inspect() const;
  // Also checks that this node can write, on a thread of its own, and leaves the trial log in the engine.
  // `done` runs on `loop`, and gets a ticket as that of ck_consensus_swap_1, and as value1 the member that
  // has bootstrapped the log. A log that is kept gets the id `nextLog`, and may get the member `self`;
  // neither may differ between calls.
  void probe(EventLoop& loop, ClusterId nextLog, const Peer& self, CallHandler done);
  // Ends a probe early. The destructor waits for it.
  void cancel() { thread_.request_stop(); }

 private:
  isolation::Trial readingOrder() const;
  isolation::TrialResult run(const isolation::Trial& order, const std::stop_token& stop) const;
  isolation::TrialResult lead(isolation::Trial order, std::uint64_t voter, const std::stop_token& stop) const;
  CallOutcome reserve(isolation::Trial order, const std::stop_token& stop);

  const ChosenPlugin& consensus_;
  const std::shared_ptr<const TrialProgram> program_;
  const ClusterId cluster_;
  const std::uint64_t maxMessage_;
  const TrialKind kind_;
  std::uint64_t writtenTo_ = 0;  // This node has written to the trial log that has this placeholder.
  std::jthread thread_;
};

}  // namespace clusterkit
