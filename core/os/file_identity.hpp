// Tells a file from its copies, as cp, tar and rsync make them. A snapshot of the whole volume has the same
// identities as the original.
#pragma once

#include <string>

namespace clusterkit {

// Returns a line of text, without its line end, that stays the same while the open file exists: through a
// rename, a change of its owner, a reboot, and a mount at another place or on another machine. The device's
// number is therefore not part of it.
//
// The text is empty if the file system stores no generation with its inodes, as NFS, FAT, overlayfs and tmpfs
// do not. Their inode numbers can change with a mount, or be used again for a copy.
std::string identityOfFile(int descriptor);

}  // namespace clusterkit
