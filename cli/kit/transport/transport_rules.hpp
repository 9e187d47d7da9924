// The rules of transports.
#pragma once

#include "cli/kit/harness/rule.hpp"

namespace clusterkit::kit {

const Kind& transportKind();

namespace transport_rules {

using Body = void(Trial& trial);
// In message_rules.cpp: what happens to messages.
Body messages, order, largest, refusals, backPressure, expiry, stats;
// In peer_rules.cpp: which peers are sent to and received from.
Body peers, restart, upAndDown, onDemand, wrongKey;

}  // namespace transport_rules
}  // namespace clusterkit::kit
