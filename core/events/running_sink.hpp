// What the EventJournal needs of a sink: of a HookSink, which delivers the cluster's events, or of a
// PartitionSink (core/application), which calls the copy and drop hooks.
#pragma once

#include <memory>
#include <string>

#include "cluster/model/state.hpp"
#include "events/sink_port.hpp"

namespace clusterkit {

class HookSink;

// All functions and callbacks run on the node loop.
class RunningSink {
 public:
  using Answered = UniqueFunction<void(Result<SinkStatus>)>;

  virtual ~RunningSink() = default;
  virtual const std::string& name() const = 0;
  // Returns null unless this sink follows the cluster's events, and so has a position among them.
  virtual HookSink* ofEvents() { return nullptr; }
  // `state` lives until the next call.
  virtual void onState(const ClusterState& state) = 0;
  // Records that the plugin has reported a fatal error.
  virtual void fail(const std::string& reason) = 0;
  // Begins no further delivery, and calls `done` when the running ones have ended, or at `deadline`.
  virtual void stop(MonotonicTime deadline, Task done) = 0;
  // Returns the port of a stopped sink, to be destroyed where that may block.
  virtual std::unique_ptr<SinkPort> releasePort() = 0;
  // These two respond when the change is saved. `by` names who asked.
  virtual void pause(Answered answered, const std::string& by) = 0;
  virtual void resume(Answered answered, const std::string& by) = 0;
  virtual SinkStatus status() const = 0;
  // Responds with the first status that is worth showing for a new sink.
  virtual void whenLoaded(Answered answered) = 0;
};

}  // namespace clusterkit
