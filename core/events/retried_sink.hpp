// The port of a sink inside the node whose plugin may fail to start, for example while its server is down.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "base/lifetime.hpp"
#include "events/sink_port.hpp"
#include "events/sink_rules.hpp"
#include "runtime/log.hpp"
#include "runtime/on_demand_worker.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

// Returns true if a plugin that fails to start with this status would fail in the same way again.
inline bool isPermanentRefusal(Status status) {
  return status == Status::Invalid || status == Status::Unsupported;
}

// RetriedSink creates and starts the plugin's port again, with the sink's backoff, until that succeeds. It is
// not ready until then, and forwards all calls afterwards. Later attempts run on a thread of its own, for
// which the destructor waits. It follows the thread rules of SinkPort; the loop and the log must outlive it.
class RetriedSink final : public SinkPort {
 public:
  using Make = std::function<std::unique_ptr<SinkPort>()>;  // It throws PluginError.

  // The constructor and start() make the first attempt, and throw PluginError for a permanent refusal.
  RetriedSink(EventLoop& loop, Log& log, SinkRules rules, Make make);

  void start() override;
  void deliver(OutgoingEvent event, Answered answered) override;
  std::size_t maxBatch() const override { return started_ ? port_->maxBatch() : 1; }
  void deliverBatch(std::vector<OutgoingEvent> events, Answered answered) override;
  void stop(MonotonicTime deadline, Task done) override;
  void leaveLoop() override;
  bool ready() const override { return started_; }
  std::string startError() const override { return error_; }
  void onChange(std::function<void()> changed) override { changed_ = std::move(changed); }

 private:
  void createAgain();
  void retryLater();

  EventLoop& loop_;
  Log& log_;
  const SinkRules rules_;
  const Make make_;
  std::unique_ptr<SinkPort> port_;  // It belongs to the thread during an attempt.
  bool started_ = false;
  std::string error_;
  std::uint64_t failures_ = 0;
  std::function<void()> changed_;
  LoopTimer timer_;
  Lifetime lifetime_;
  OnDemandWorker creator_{"ck-sink"};
};

}  // namespace clusterkit
