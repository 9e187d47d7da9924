// What the changes of consensus and transport have in common.
#pragma once

#include <chrono>
#include <string>

#include "cluster/codec/upgrade.hpp"
#include "cluster/replication/coordinator.hpp"
#include "host/ports/plugin_stack.hpp"

namespace clusterkit {

// These parts of a node must outlive every object that is given them.
struct SwapParts {
  EventLoop& loop;
  Log& log;
  Coordinator& coordinator;
  PluginStack& stack;
};

// A node reports to the leader at this interval while it is to change a plugin.
inline constexpr Duration kSwapReportInterval = std::chrono::milliseconds(200);
// The leader does not switch on an older report, because its sender may have stopped.
inline constexpr Duration kSwapReportLifetime = 3 * kSwapReportInterval;

// Returns why this node cannot agree to any switch now, or an empty text.
inline std::string whyNoSwitch(const Coordinator& coordinator) {
  if (isMigrating(coordinator.current())) return migrationText(coordinator.current());
  const NodeRecord* self = coordinator.current().findNode(coordinator.self());
  if (self == nullptr || self->spec.boot != coordinator.boot()) return "it is catching up with the cluster";
  if (coordinator.storeIsFull()) return "its disk is full";
  return {};
}

}  // namespace clusterkit
