// Asks the network whether a node can change its transport while the cluster runs. The functions block, and
// may be called on any thread except a loop.
#pragma once

#include <string>

#include "config/settings.hpp"
#include "datadir/folder_record.hpp"
#include "join/peer_client.hpp"

namespace clusterkit {

// Returns true if one of the recorded peers or the seeds still runs the recorded transport. It returns false
// after a stop of all nodes. If no peer's machine responds for a few seconds, it returns true.
bool peersMayRunRecordedTransport(const Settings& settings, http::ClientAccess access,
                                  const FolderRecord& record);

// Returns true if a node accepts connections at its endpoint `first`, but not at `second`.
bool isSecondPortClosed(const std::string& first, const std::string& second);

// Returns true if something on this machine already listens at `address`.
bool isPortTaken(const Address& address);

}  // namespace clusterkit
