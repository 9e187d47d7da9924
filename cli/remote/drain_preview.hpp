// Prints what a drain would cost, for `clusterkit drain --dry-run`. It runs on the command's thread.
#pragma once

#include <string>

#include "cli/common/answers.hpp"

namespace clusterkit::cli {

// `body` is the node's response to the dry run. The service instances come from further requests. If the node
// refuses those, the preview says so and omits them. Throws JsonError for a malformed response.
void printDrainPreview(const Session& session, const std::string& body);

}  // namespace clusterkit::cli
