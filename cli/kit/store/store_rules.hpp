// The rules of stores.
#pragma once

#include "cli/kit/harness/rule.hpp"

namespace clusterkit::kit {

const Kind& storeKind();

namespace store_rules {

using Body = void(Trial& trial);
// In call_rules.cpp: the results of an open store's calls.
Body entries, truncation, values, names, snapshots, compaction, queue, model, refusals, checksums;
// In crash_rules.cpp: what a store keeps after a stop or a crash.
Body reopening, kills, powerLoss, tornWrites, directorySyncs;
// In disk_rules.cpp: what a store does when its directory is in use or its disk fails.
Body inUse, failedSync, fullDisk, damage;

}  // namespace store_rules
}  // namespace clusterkit::kit
