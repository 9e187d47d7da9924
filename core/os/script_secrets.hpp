// Decides which parts of a script's environment and arguments are masked in its output (secret_mask.hpp).
// Anything may be a password, so everything is masked unless it is evidently not one. The rule is specified
// in docs/reference/sinks.md, under "Secrets in output". Any thread may call the function.
#pragma once

#include <map>
#include <string>
#include <vector>

namespace clusterkit {

// Returns the distinct secrets. For an argument that is an absolute path, it looks up the first directory in
// the file system, so do not call it on a loop.
std::vector<std::string> secretsOfScript(const std::vector<std::string>& arguments,
                                         const std::map<std::string, std::string>& environment = {});

}  // namespace clusterkit
