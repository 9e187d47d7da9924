// A started node: its parts, the order in which they act, and the status that it reports.
#pragma once

#include <clusterkit/consensus_engine.hpp>
#include <optional>

#include "log/follow/barriers.hpp"
#include "log/follow/chain.hpp"
#include "log/follow/download.hpp"
#include "log/follow/reader.hpp"
#include "log/lead/appender.hpp"
#include "log/lead/archive.hpp"
#include "log/lead/founding.hpp"
#include "log/lead/leadership.hpp"
#include "log/lead/peers.hpp"
#include "log/lead/presence.hpp"
#include "log/node/context.hpp"
#include "log/node/replica.hpp"

namespace clusterkit::etcd {

// Owns the parts, and advances them in each step of the Context. It runs on the node loop. The settings and
// the engine must outlive it.
class LogNode {
 public:
  // Throws Error if the host lacks a service that the log needs, or if the store's content cannot be used.
  LogNode(Host host, const LogSettings& settings, Engine& engine, const ck_cluster_boot& boot);

  // Writes the status. `progress_count` counts all followers of a leader, even if `progress_out` is too
  // small.
  void fill(ck_consensus_status& out) const;
  // Writes the engine's figures, and the most important problem or warning.
  void fill(EngineReport& out) const;

  Context context;
  Replica replica;
  Chain chain;
  Reader reader;
  Barriers barriers;
  Download download;
  Founding founding;
  Presence presence;
  Peers peers;
  Leadership leadership;
  Appender appender;
  Archive archive;

 private:
  void step();
  // Returns why linearizable reads cannot succeed. An outage counts after it has lasted for `timeout`.
  std::optional<Problem> whyNoReads(MonotonicTime now, Duration timeout) const;
  std::optional<Problem> problem(MonotonicTime now) const;
};

}  // namespace clusterkit::etcd
