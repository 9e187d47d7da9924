// A node's store that begins with a state: of a node that has never run, or in the place of the store that it
// had. Blocking. Throw StoreNotReadable, StoreRefused, PluginError.
#pragma once

#include <filesystem>
#include <map>
#include <string>

#include "cluster/model/state.hpp"
#include "datadir/identity.hpp"

namespace clusterkit::cli {

struct RestoredNode {
  std::filesystem::path dataDir;                   // its node.data_dir
  std::string store, consensus;                    // ids of its plugins
  Identity identity;                               // the only node of the state
  std::map<std::string, std::string> values = {};  // further small ones of the core's, by name
};

// Makes `dataDir`, when it is not there, and its store: whole or not at all. Refused when there is a store.
void createStore(const RestoredNode& node, const ClusterState& state);

// The store of a stopped node gives way to this one in one step and is then at the path that is returned:
// `dataDir`/<name>, or <name>.2 and so on when that exists.
std::filesystem::path replaceStore(const RestoredNode& node, const ClusterState& state,
                                   const std::string& name);

}  // namespace clusterkit::cli
