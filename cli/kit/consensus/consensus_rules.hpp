// The rules of consensus plugins.
#pragma once

#include "cli/kit/harness/rule.hpp"

namespace clusterkit::kit {

const Kind& consensusKind();

namespace consensus_rules {

using Body = void(Trial& trial);
// In calm_rules.cpp: a cluster without faults.
Body single, members, stepDown, strangers, recovery;
// In fault_rules.cpp: a cluster under faults.
Body oneLeader, equalLogs, refusals, barriers, powerLoss, backPressure, snapshots, repeats;
// In engine_rules.cpp: a consensus with an external quorum.
Body leases, oneSurvivor;

}  // namespace consensus_rules
}  // namespace clusterkit::kit
