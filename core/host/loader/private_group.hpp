// The groups that many systems make for each user alone, so that umask 002 lets nobody else write. [ctl]
#pragma once

#include <sys/types.h>

namespace clusterkit {

// Whether the group has members, and all of them are root or `user`. Asks the system's lists of accounts.
bool isPrivateGroup(gid_t group, uid_t user);

}  // namespace clusterkit
