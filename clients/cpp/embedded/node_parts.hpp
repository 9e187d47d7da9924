// The implementation of the public Node.
#pragma once

#include <clusterkit/node.hpp>
#include <mutex>
#include <string>

#include "node/launch.hpp"
#include "runtime/line_log.hpp"

namespace clusterkit {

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
  void enter(Phase next) {
    const std::lock_guard lock(mutex);
    phase = next;
  }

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
};

}  // namespace clusterkit
