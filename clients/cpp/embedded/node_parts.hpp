// The implementation of the public Node.
#pragma once

#include <atomic>
#include <clusterkit/node.hpp>
#include <condition_variable>
#include <future>
#include <mutex>
#include <string>
#include <thread>

#include "clients/cpp/client/stale_notifier.hpp"
#include "clients/cpp/embedded/close_on_fork.hpp"
#include "clients/cpp/embedded/program_log.hpp"
#include "clients/cpp/embedded/shard_calls.hpp"
#include "clients/cpp/embedded/stop_hook.hpp"
#include "events/callback_sink.hpp"
#include "node/frontends/port_reservation.hpp"
#include "node/launch.hpp"
#include "os/fork.hpp"

namespace clusterkit {

// A hook can outlive its Node. So each function of Node that uses its parts first takes this lock, which
// throws NodeError in such a hook, without reading the object.
[[nodiscard]] inline std::unique_lock<std::recursive_mutex> enterNode(const Node* node) {
  auto lock = CallbackSink::enterNode(node);
  if (!lock) throw NodeError("the node was destroyed while this hook ran", 0);
  return std::move(*lock);
}

// Parts holds the same components as the daemon, and the node's phase.
struct Node::Parts {
  // A failed start leads to Stopped.
  enum class Phase { Created, Running, Stopped };

  explicit Parts(const NodeOptions& options);

  // Returns the deadline of a write or a linearizable read that begins now.
  MonotonicTime deadline() { return node.loop().now() + std::chrono::seconds(10); }
  // Returns an empty string while the node runs.
  std::string whyNotRunning();
  // Throws NodeError unless the node runs.
  void requireRunning();
  // Proposes a command and waits for its outcome. Throws NodeError if there is none, or if the node is not
  // running.
  Outcome propose(CommandBody change);
  // Waits until the state has every acknowledged write. Throws NodeError without a quorum, or if the node is
  // not running.
  void catchUp();
  // Returns true before the start and after the stop, unless the node has failed.
  bool isAtRest();
  // Throws NodeError in the child of a fork, where the mutex may be locked for ever.
  void requireOwnProcess() const;
  // Records that the node cannot continue. The node loop calls it.
  void fail(int exitCode, const std::string& reason);
  // Runs on `failureThread` until the node stops or fails. After a failure, it stops the node and calls
  // `onFailure`.
  void handleFailure();
  void stopNode();
  // Returns the time until the map exceeds maxAge, or nullopt before its first confirmation.
  std::optional<Duration> timeUntilStale();
  bool isStale() { return maxAge > Duration() && timeUntilStale().value_or(Duration()) <= Duration(); }
  // Permits says in which roles the node may act. It applies to the states that are read after it.
  struct Permits {
    bool asReplica = false, asPrimary = false;
  };
  Permits permits();
  // Returns whether `hasRole` holds for `partition` in the present map.
  bool stillHas(const Partition& partition, bool (*hasRole)(const Partition&, const std::string& nodeId));
  // Returns why the cluster cannot use the callbacks of Node::shard, or an empty string.
  std::string shardRefusal();
  // Returns the present route of the key, or else of the partition of an `earlier` route. Throws NodeError.
  KeyRoute routeOf(std::string_view key, const KeyRoute* earlier);
  void enter(Phase next) {
    const std::lock_guard lock(mutex);
    phase = next;
    changed.notify_all();
  }

  const Duration maxAge;
  const bool allowsStalePrimary, hasDataHook;
  const OwningProcess process;
  std::function<void(const NodeError&)> onFailure;
  Settings settings;
  const PortReservation port{settings.http};
  ProgramLog programLog;
  LineLog& log = programLog.lines();
  PluginCatalog catalog;
  PluginLibraries libraries;
  std::atomic<bool> hasFailed = false;
  std::future<void> failureStop;  // `failureThread` sets it, and the destructor waits for it.
  std::condition_variable changed;
  // The mutex guards the next five members.
  std::mutex mutex;
  // This is empty unless the node has failed.
  std::string failure;
  int failureExit = 0;
  Phase phase = Phase::Created;
  std::optional<CloseOnFork> closeOnFork;
  std::weak_ptr<StopHook> storeStop;  // This belongs to the node's newest ShardedStore.
  RunningNode node;
  ShardOptions shard;                      // It does not change after the start.
  std::unique_ptr<ShardCalls> shardCalls;  // The mutex guards the pointer.
  // `startedAt` is on CLOCK_BOOTTIME, and is written once, before `started` is set.
  MonotonicTime startedAt;
  std::atomic<bool> started = false;
  // It also runs without a callback, because its requests for the age keep the age low.
  StaleNotifier notifier;
  std::thread failureThread;
};

}  // namespace clusterkit
