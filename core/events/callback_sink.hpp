// The hook sink of an embedding program: its functions instead of a plugin. Its cursor is not kept: the
// program's memory of events ends with its process, so each start begins with the node's own join.
#pragma once

#include <clusterkit/hooks.hpp>
#include <mutex>
#include <optional>

#include "base/lifetime.hpp"
#include "events/cursor_store.hpp"
#include "events/delivery_threads.hpp"
#include "events/quorum_health.hpp"
#include "runtime/log.hpp"
#include "runtime/metrics.hpp"

namespace clusterkit {

class CallbackSink final : public SinkPort {
 public:
  CallbackSink(Hooks hooks, std::vector<DataHook> dataHooks, QuorumHealth::StateSource state, EventLoop& loop,
               Log& log, MetricsSink& metrics);
  ~CallbackSink() override;

  void deliver(OutgoingEvent event, Answered answered) override;
  void stop(MonotonicTime deadline, Task done) override;
  // Waits up to 5 s for a hook that still runs, because `node` is about to be destroyed. No hook is called
  // afterwards. [any]
  void awaitHooks(const void* node);
  // On a hook's thread, the result keeps awaitHooks() from returning while it is held. There is no result if
  // awaitHooks(node) has returned. Other threads get a lock without a mutex. [any]
  static std::optional<std::unique_lock<std::recursive_mutex>> enterNode(const void* node);

 private:
  struct Calls;  // what a thread inside a hook may still use when this object is gone

  EventLoop& loop_;
  std::shared_ptr<Calls> calls_;
  QuorumHealth health_;
  DeliveryThreads threads_;
  Lifetime lifetime_;
};

class ForgottenCursor final : public CursorStore {
 public:
  void load(Loaded loaded) override { loaded(std::optional<SinkCursor>()); }
  void save(const SinkCursor&, CursorChange, const std::string&, CallHandler done) override { done({}); }
};

}  // namespace clusterkit
