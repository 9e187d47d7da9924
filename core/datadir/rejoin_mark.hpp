// A node that finds out that it was removed automatically joins again as a new member. It takes these steps,
// and continues with the right one after a crash:
//
// 1. It writes the file `removed`, and stops.
// 2. Its next start moves the member's data to `removed-<member>`, and renames the file to `rejoining`.
// 3. It joins through its seeds or the peers in the file, never bootstraps, and deletes the file.
//
// The file has the member, and then one address per line. The functions block.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "clusterkit/types.hpp"

namespace clusterkit {

struct RejoinMark {
  MemberId member;
  std::vector<std::string> peers;
};

// Takes step 1. Throws std::system_error.
void markRemoved(const std::filesystem::path& dataDir, const RejoinMark& mark);
bool isMarkedRemoved(const std::filesystem::path& dataDir);

// Takes step 2 if it is due, and returns where the data is now. Dead letters, and the files of sinks and
// operators, stay in place. Throws NodeFailure.
std::optional<std::filesystem::path> moveRemovedMemberAside(const std::filesystem::path& dataDir);

// Returns the mark if step 3 is due.
std::optional<RejoinMark> pendingRejoin(const std::filesystem::path& dataDir);
// Deletes the mark. Throws std::system_error.
void finishRejoin(const std::filesystem::path& dataDir);

}  // namespace clusterkit
