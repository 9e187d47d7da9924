// Every kind of message between nodes, with all its fields and without any, as bytes.
#pragma once

#include <string>
#include <vector>

#include "cluster/replication/peer_messages.hpp"
#include "controller/leader_requests.hpp"

namespace clusterkit::formats {

std::vector<std::string> everyPeerMessage();
std::vector<std::string> everyNewPeerMessage();  // since 902bc94
std::vector<std::string> everyDuty();
std::vector<std::string> everyNewDuty();  // since 902bc94
std::vector<std::string> everyDutyResult();

}  // namespace clusterkit::formats
