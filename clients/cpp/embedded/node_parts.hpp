// What is behind the library's Node: the daemon's parts, and how far its life has come.
#pragma once

#include <clusterkit/node.hpp>
#include <mutex>
#include <string>

#include "node/launch.hpp"
#include "runtime/line_log.hpp"

namespace clusterkit {

struct Node::Parts {
  enum class Phase { Created, Running, Stopped };  // after a failed start: Stopped

  explicit Parts(const NodeOptions& options);

  // Of a write or a linearizable read that begins now.
  MonotonicTime deadline() { return node.loop().now() + std::chrono::seconds(10); }
  std::string whyNotRunning();  // empty while the node runs
  void requireRunning();        // throws NodeError
  // Waits for the outcome. Throws NodeError when there is none, or the node does not run.
  Outcome propose(CommandBody change);
  void enter(Phase next) {
    const std::lock_guard lock(mutex);
    phase = next;
  }

  Settings settings;
  LineLog log;
  PluginCatalog catalog;
  PluginLibraries libraries;
  std::mutex mutex;
  std::string failure;           // guarded by mutex; empty: none
  int failureExit = 0;           // guarded by mutex
  Phase phase = Phase::Created;  // guarded by mutex
  RunningNode node;
};

}  // namespace clusterkit
