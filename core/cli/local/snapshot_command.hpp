// `clusterkit snapshot save|inspect|restore`: a copy of the whole replicated state, made while the cluster
// runs, and a new life of the cluster that begins with it.
#pragma once

#include "cli/common/commands.hpp"

namespace clusterkit::cli {

// FILE [--local]. The file appears whole, or stays as it was.
void snapshotSave(const Session& session, const std::vector<std::string>& arguments);
// FILE
void snapshotInspect(const Session& session, const std::vector<std::string>& arguments);
// FILE FOLDER NODE [--force] [STORE [CONSENSUS]]
void snapshotRestore(const Session& session, const std::vector<std::string>& arguments);

}  // namespace clusterkit::cli
