#include "events/callback_sink.hpp"

#include <condition_variable>
#include <mutex>
#include <utility>

#include "placement/partition_id.hpp"

namespace clusterkit {
namespace {

template <class Out>
Out common(const OutgoingEvent& in) {
  Out out;
  out.seq = in.event->seq;
  out.index = in.event->index;
  out.epoch = in.event->epoch;
  out.time = in.event->stamp;
  out.type = eventType(in.event->body);
  out.json = *in.json;
  return out;
}

std::vector<std::string> names(const std::vector<PartitionId>& partitions) {
  std::vector<std::string> out;
  for (const PartitionId partition : partitions) out.push_back(toString(partition));
  return out;
}

template <class Out>
Out started(const OutgoingEvent& in, const RebalanceStart& start) {
  Out out = common<Out>(in);
  out.trigger = toString(start.trigger);
  out.triggerNode = start.triggerNode;
  out.partitionsToMove = start.partitionsToMove;
  out.nodesAffected = start.nodesAffected;
  return out;
}

// Calls the hook of the event's type, if there is one.
class Caller {
 public:
  Caller(const Hooks& hooks, const OutgoingEvent& event) : hooks_(hooks), event_(event) {}

  void operator()(const NodeJoin& body) const {
    if (!hooks_.onNodeJoin) return;
    auto out = common<NodeJoinedEvent>(event_);
    out.node = body.node->spec.id;
    out.clusterSize = body.clusterSize;
    out.bootstrap = body.kind == NodeJoin::Kind::Bootstrap;
    hooks_.onNodeJoin(out);
  }
  void operator()(const NodeRejoin& body) const {
    if (!hooks_.onNodeRejoin) return;
    auto out = common<NodeRejoinedEvent>(event_);
    out.node = body.node->spec.id;
    out.offlineDuration = body.offlineDuration;
    out.lastSeenAt = body.lastSeenAt;
    out.partitionsBeforeLeave = names(body.partitionsBeforeLeave);
    out.cleanStop = body.cleanStop;
    hooks_.onNodeRejoin(out);
  }
  void operator()(const NodeLeave& body) const {
    if (!hooks_.onNodeLeave) return;
    auto out = common<NodeLeftEvent>(event_);
    out.node = body.node->spec.id;
    out.reason = toString(body.reason);
    out.partitionsOwned = names(body.partitionsOwned);
    out.partitionsReplica = names(body.partitionsReplica);
    out.cleanStop = body.node->stopping;
    hooks_.onNodeLeave(out);
  }
  void operator()(const RebalanceStart& body) const {
    if (hooks_.onRebalanceStart) hooks_.onRebalanceStart(started<RebalanceStartedEvent>(event_, body));
  }
  void operator()(const RebalanceComplete& body) const {
    if (!hooks_.onRebalanceComplete) return;
    auto out = started<RebalanceCompletedEvent>(event_, body.start);
    out.duration = body.duration;
    hooks_.onRebalanceComplete(out);
  }
  void operator()(const PartitionChange& body) const {
    if (!hooks_.onPartitionChange) return;
    auto out = common<PartitionChangedEvent>(event_);
    out.partition = toString(body.partition);
    out.copyFromNodes = body.copyFromNodes;
    out.copyToNode = body.copyToNode;
    out.reason = toString(body.reason);
    out.oldPrimary = body.oldPrimary;
    out.newPrimary = body.newPrimary;
    for (const NodeAddress& address : body.addresses) {
      ClusterNode node;
      node.id = address.id;
      node.ip = address.ip;
      node.services = address.services;
      out.copyFrom.push_back(std::move(node));
    }
    if (!body.copyToNode.empty() && !out.copyFrom.empty()) {
      out.copyTo = std::move(out.copyFrom.back());
      out.copyFrom.pop_back();
    }
    hooks_.onPartitionChange(out);
  }
  void operator()(const ClusterHealthChange& body) const {
    if (!hooks_.onClusterHealthChange) return;
    auto out = common<ClusterHealthChangedEvent>(event_);
    out.status = toString(body.status);
    out.healthyNodes = body.healthyNodes;
    out.totalNodes = body.totalNodes;
    out.unhealthyNodes = body.totalNodes - body.healthyNodes;
    out.unhealthyNodeIds = body.unhealthyNodeIds;
    hooks_.onClusterHealthChange(out);
  }
  template <class Other>
  void operator()(const Other&) const {}  // told by onEvent only, or by a hook of the node

 private:
  const Hooks& hooks_;
  const OutgoingEvent& event_;
};

DataChangedEvent dataChanged(const OutgoingEvent& event, const ValueChange& body) {
  auto out = common<DataChangedEvent>(event);
  out.key = body.key;
  out.deleted = body.kind == ValueChange::Kind::Deleted;
  out.version = body.version;
  out.size = body.size;
  return out;
}

}  // namespace

struct CallbackSink::Calls {
  Calls(Hooks h, std::vector<DataHook> d, Log& l, Counter& c)
      : hooks(std::move(h)), dataHooks(std::move(d)), log(l), exceptions(c) {}

  Hooks hooks;
  std::vector<DataHook> dataHooks;
  Log& log;
  Counter& exceptions;
  std::mutex mutex;
  bool over = false;  // log and counter may be gone: a thread inside a hook is not waited for
  bool closed = false, inHook = false;
  std::condition_variable hookEnded;
  std::recursive_mutex inNode;
  const void* destroyedNode = nullptr;  // `inNode` guards it.
  static inline thread_local Calls* ofThisThread = nullptr;
  std::optional<std::string> thrown;  // Only the delivery thread uses it.

  // Returns what a hook has thrown, if one has.
  std::optional<std::string> call(const OutgoingEvent& event, bool outdated) {
    thrown.reset();
    if (hooks.onEvent) guarded(event, [&] { hooks.onEvent(common<NodeEvent>(event)); });
    if (!outdated) callHookOfType(event);
    if (const auto* change = std::get_if<ValueChange>(&event.event->body); change && !dataHooks.empty()) {
      const DataChangedEvent told = dataChanged(event, *change);
      for (const DataHook& hook : dataHooks) guarded(event, [&] { hook(told); });
    }
    return thrown;
  }

  void callHookOfType(const OutgoingEvent& event) {
    guarded(event, [&] { std::visit(Caller(hooks, event), event.event->body); });
  }

  template <class F>
  void guarded(const OutgoingEvent& event, F&& what) {
    std::unique_lock lock(mutex);
    if (closed) return;
    inHook = true;
    lock.unlock();
    ofThisThread = this;
    try {
      what();
    } catch (const std::exception& error) {
      report(event, error.what());
    } catch (...) {
      report(event, "something that is not a std::exception");
    }
    ofThisThread = nullptr;
    lock.lock();
    inHook = false;
    hookEnded.notify_all();
  }
  void report(const OutgoingEvent& event, const char* what) {
    thrown = what;
    const std::lock_guard lock(mutex);
    if (over) return;
    exceptions.add(1);
    log.error("hook_threw",
              {{"type", eventType(event.event->body)}, {"seq", event.event->seq}, {"what", what}});
  }
};

CallbackSink::CallbackSink(Hooks hooks, std::vector<DataHook> dataHooks, QuorumHealth::StateSource state,
                           EventLoop& loop, Log& log, MetricsSink& metrics)
    : loop_(loop),
      calls_(
          std::make_shared<Calls>(std::move(hooks), std::move(dataHooks), log,
                                  metrics.counter("clusterkit_callback_exceptions_total",
                                                  "Hooks of the embedding program that have thrown.", {}))),
      health_(std::move(state)),
      threads_(loop, 1) {}

CallbackSink::~CallbackSink() {
  const std::lock_guard lock(calls_->mutex);
  calls_->over = true;
}

void CallbackSink::deliver(OutgoingEvent event, Answered answered) {
  const bool outdated = health_.isOutdated(event);
  std::optional<OutgoingEvent> health = health_.after(event, loop_.wall());
  threads_.run(
      [calls = calls_, event = std::move(event), outdated, health = std::move(health)] {
        const std::optional<std::string> thrown = event.local ? std::nullopt : calls->call(event, outdated);
        if (health) calls->callHookOfType(*health);
        return SinkAnswer{.text = thrown.value_or(""), .threw = thrown.has_value()};
      },
      std::move(answered));
}

void CallbackSink::awaitHooks(const void* node) {
  std::unique_lock lock(calls_->mutex);
  calls_->closed = true;
  const auto isIdle = [this] { return !calls_->inHook || Calls::ofThisThread == calls_.get(); };
  if (!isIdle()) calls_->log.warn("hook_awaited");
  calls_->hookEnded.wait_for(lock, std::chrono::seconds(5), isIdle);
  lock.unlock();
  const std::lock_guard outside(calls_->inNode);
  calls_->destroyedNode = node;
}

std::optional<std::unique_lock<std::recursive_mutex>> CallbackSink::enterNode(const void* node) {
  Calls* calls = Calls::ofThisThread;
  if (calls == nullptr) return std::unique_lock<std::recursive_mutex>();
  std::unique_lock lock(calls->inNode);
  if (calls->destroyedNode == node) return std::nullopt;
  return lock;
}

void CallbackSink::stop(MonotonicTime deadline, Task done) {
  awaitIdle(loop_, threads_, lifetime_.watch(), deadline, std::move(done));
}

}  // namespace clusterkit
