// Keeps a node from starting beside a cluster that is too old for a rolling upgrade.
#pragma once

#include "config/chosen_plugins.hpp"
#include "config/settings.hpp"
#include "datadir/folder_record.hpp"
#include "runtime/log.hpp"

namespace clusterkit {

// Asks the other members for their status, unless the data directory has been migrated. Throws NodeFailure
// with the remedy if one of them runs the cluster below kOldestLiveLevel, and none is at that level. It
// writes nothing to the store, so the older version can go on with it. It blocks for a few seconds at most,
// plus the time to read a store of 0.3 or earlier.
void refuseOlderCluster(const Settings& settings, const FolderRecord& record, const ChosenPlugin& store,
                        Log& log);

}  // namespace clusterkit
