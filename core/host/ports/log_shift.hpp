// Lets a consensus plugin that can only begin an empty log continue a cluster. The plugin counts indexes and
// terms from zero, and the host adds those of the base snapshot, which holds the state before the log. The
// store and the core use only the host's numbers. Everything here is pure.
#pragma once

#include <cstdint>
#include <limits>
#include <string>

#include "base/cluster_types.hpp"

namespace clusterkit {

// A default LogShift changes nothing. Any other one is recorded in the config of each snapshot of its log,
// before the plugin's own config.
struct LogShift {
  std::uint64_t index = 0, term = 0;  // These are the numbers of the base snapshot.
  MemberId founder;                   // This member bootstraps the log, in a trial if there is an engine.

  // Returns the shift that a snapshot records, or the default.
  static LogShift of(const SnapshotMeta& meta);
  explicit operator bool() const { return index != 0; }
  bool isBase(const SnapshotMeta& meta) const { return index != 0 && meta.index.value == index; }

  // Converts an index of the plugin. 0 stands for none and stays 0, and the result does not overflow.
  std::uint64_t indexOrNone(std::uint64_t own) const {
    constexpr std::uint64_t max = std::numeric_limits<std::uint64_t>::max();
    return own == 0 ? 0 : own > max - index ? max : own + index;
  }
  // These convert numbers of the host. Anything up to the base becomes 0.
  std::uint64_t pluginIndex(std::uint64_t host) const { return host > index ? host - index : 0; }
  std::uint64_t pluginTerm(std::uint64_t host) const { return host > term ? host - term : 0; }

  // The plugin's empty SnapshotMeta stands for the base snapshot, in both directions.
  SnapshotMeta toHost(SnapshotMeta meta) const;
  SnapshotMeta toPlugin(SnapshotMeta meta) const;
  StoreImage toPlugin(StoreImage image) const;
};

}  // namespace clusterkit
