// Runs the merge and drop callbacks of an embedding program, as its node lists them.
#pragma once

#include <clusterkit/shard.hpp>
#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <thread>

#include "node/running_node.hpp"

namespace clusterkit {

// ShardCalls reports to its node like a program beside a daemon, so that CallQueue makes all decisions. One
// thread sends the reports, and each call has another. Any thread may call the methods.
class ShardCalls {
 public:
  // `node` must have started, and must outlive this object.
  ShardCalls(ShardOptions options, RunningNode& node);
  // Waits for the callbacks that still run.
  ~ShardCalls();
  ShardCalls(const ShardCalls&) = delete;
  ShardCalls& operator=(const ShardCalls&) = delete;

  // Ends the reports, and asks the running callbacks to stop. None begins after it has returned.
  void cancel();
  // Waits until the canceled callbacks have returned, unless the caller is one of them.
  void awaitCalls() const;
  // Returns why the node has refused the last report, or an empty string.
  std::string refusal() const;

 private:
  struct Call {
    std::stop_source stop;
    std::thread thread;
    bool hasEnded = false;
    std::optional<std::string> error;
  };
  struct Shared;
  class MapObserver;

  void keepReporting();
  CallsReport takeReport();
  void apply(const ProgramGrant& grant);
  std::optional<std::string> invoke(const ProgramCall& call, const std::stop_token& stop);

  const ShardOptions options_;
  RunningNode& node_;
  const std::shared_ptr<Shared> shared_;  // The node loop uses it too, and its mutex guards the next two.
  std::map<std::string, Call> calls_;
  std::string refusal_;
  std::thread reporter_;
};

}  // namespace clusterkit
