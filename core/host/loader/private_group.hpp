// Recognizes user private groups. Many systems create one for each user, so that umask 002 lets no other user
// write. [ctl]
#pragma once

#include <sys/types.h>

namespace clusterkit {

// Returns true if the group has members, and each of them is root or `user`. Returns false if the group
// cannot be looked up. It iterates over the system's account database, so it may block and is not
// thread-safe.
bool isPrivateGroup(gid_t group, uid_t user);

}  // namespace clusterkit
