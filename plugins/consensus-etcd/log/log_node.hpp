// One started node: its parts, the order in which they act, and what it tells of itself.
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
#include "log/lead/office.hpp"
#include "log/lead/peers.hpp"
#include "log/lead/presence.hpp"
#include "log/node/context.hpp"
#include "log/node/replica.hpp"

namespace clusterkit::etcd {

class LogNode {
 public:
  LogNode(Host host, const LogSettings& settings, Engine& engine, const ck_cluster_boot& boot);

  void fill(ck_consensus_status& out) const;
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
  Office office;
  Appender appender;
  Archive archive;

 private:
  void step();
  std::optional<Problem> whyNoReads(MonotonicTime now, Duration timeout) const;
  std::optional<Problem> problem(MonotonicTime now) const;
};

}  // namespace clusterkit::etcd
