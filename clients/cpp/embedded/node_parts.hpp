// The implementation of the public Node.
#pragma once

#include <atomic>
#include <clusterkit/node.hpp>
#include <mutex>
#include <string>

#include "clients/cpp/client/stale_notifier.hpp"
#include "events/callback_sink.hpp"
#include "node/launch.hpp"
#include "runtime/line_log.hpp"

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
  // Returns the time until the map exceeds maxAge, or nullopt before its first confirmation.
  std::optional<Duration> timeUntilStale();
  // Returns whether maxAge lets the node act on `partition`: the map is not stale, and `hasRole` holds in it.
  bool mayAct(const Partition& partition, bool (*hasRole)(const Partition&, const std::string& nodeId));
  void enter(Phase next) {
    const std::lock_guard lock(mutex);
    phase = next;
  }

  const Duration maxAge;
  Settings settings;
  LineLog log;
  PluginCatalog catalog;
  PluginLibraries libraries;
  // The mutex guards the next three members.
  std::mutex mutex;
  // This is empty unless the node has failed.
  std::string failure;
  int failureExit = 0;
  Phase phase = Phase::Created;
  RunningNode node;
  // `startedAt` is on CLOCK_BOOTTIME, and is written once, before `started` is set.
  MonotonicTime startedAt;
  std::atomic<bool> started = false;
  // It also runs without a callback, because its requests for the age keep the age low.
  StaleNotifier notifier;
};

}  // namespace clusterkit
