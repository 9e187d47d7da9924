// The rules of stores.
#pragma once

#include "cli/kit/harness/rule.hpp"

namespace clusterkit::kit {

const Kind& storeKind();

namespace store_rules {

using Body = void(Trial& trial);
// In call_rules.cpp: what the calls of an open store answer.
Body entries, truncation, values, names, snapshots, compaction, queue, model, refusals, checksums;
// In crash_rules.cpp: what a store keeps.
Body reopening, kills, powerLoss;
// In disk_rules.cpp: what it does when its disk does not serve.
Body inUse, failedSync, fullDisk, damage;

}  // namespace store_rules
}  // namespace clusterkit::kit
