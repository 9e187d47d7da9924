// What `clusterkit recover` decides, from what the survivor holds. Pure.
#pragma once

#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "base/cluster_types.hpp"
#include "cluster/apply/restored_state.hpp"
#include "cluster/model/state.hpp"
#include "datadir/identity.hpp"

namespace clusterkit::cli {

// It makes no sense for this folder; the text says why and what to do.
class NothingToRecover : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

struct Survivor {
  StoreImage image;
  std::optional<Identity> identity;
  ClusterState state;      // after the whole log, committed or not
  bool hasEngine = false;  // its consensus keeps the log in an outside engine
};

struct RecoveryPlan {
  Identity identity;                 // of the folder from then on: the next generation of its cluster
  NewLife life;                      // what its state becomes
  LogIndex last;                     // of the survivor's log
  std::uint64_t unsettled = 0;       // entries that it does not know to be committed; all count
  std::uint64_t lost = 0;            // entries that it acknowledged once and has no more
  std::vector<std::string> dropped;  // "node-2 at 10.0.0.2:8080"
};

// Throws NothingToRecover. `random`: any 64 bits.
RecoveryPlan planRecovery(const Survivor& survivor, std::uint64_t random, WallTime now);

// Whether the survivor, of a configuration of that many voters and learners, is the whole cluster already:
// its node can be started as it is.
bool isWholeCluster(const Survivor& survivor, const RecoveryPlan& plan, std::size_t members);

}  // namespace clusterkit::cli
